package io.ternmq.server.kafka;

import io.ternmq.kafka.api.ApiVersionsApi;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.Records;
import io.ternmq.kafka.codec.Struct;
import io.ternmq.kafka.codec.WireInput;
import io.ternmq.kafka.codec.WireOutput;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;

/** Sends the requests that no client library would. */
final class WireClient implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;

    WireClient(int port) throws IOException {
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        this.in = new DataInputStream(socket.getInputStream());
    }

    /** Returns the request with its size and header. */
    static byte[] frame(Api<?, ?> api, int version, int correlationId, Record request) throws IOException {
        var out = new WireOutput();
        out.int16(api.key());
        out.int16(version);
        out.int32(correlationId);
        out.string("wire", false);
        if (api.isFlexible(version)) {
            out.noTaggedFields();
        }
        Struct.encode(request, out, version, api.isFlexible(version));
        byte[] bytes = new Records(out.finish()).join().array();
        var frame = new ByteArrayOutputStream();
        new DataOutputStream(frame).writeInt(bytes.length);
        frame.write(bytes);
        return frame.toByteArray();
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    <Q extends Record, R extends Record> R call(Api<Q, R> api, int version, Q request) throws IOException {
        write(frame(api, version, 0, request));
        return read(api, version, 0);
    }

    <R extends Record> R read(Api<?, R> api, int version, int correlationId) throws IOException {
        var response = new WireInput(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        int actual = response.int32();
        if (actual != correlationId) {
            throw new AssertionError("correlation id: " + actual + " (expected: " + correlationId + ")");
        }
        if (api.isFlexible(version) && api.key() != ApiVersionsApi.API.key()) {
            response.skipTaggedFields();
        }
        return Struct.decode(api.response(), response, version, api.isFlexible(version));
    }

    /** Returns whether the server has closed the connection, without reading from it. Writes a byte. */
    boolean isReset() {
        try {
            write(new byte[1]);
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    /** Reads until the server closes the connection, and returns the number of bytes. */
    int awaitClose() throws IOException {
        try {
            return in.readAllBytes().length;
        } catch (SocketException reset) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
