package io.ternmq.server.isolation;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/** A Kafka connection that sends any request, encoded by Kafka's own classes, and reads only on demand. */
final class KafkaSocket {
    private final Socket socket;
    private final String clientId;
    private final Queue<RequestHeader> unanswered = new ArrayDeque<>();

    KafkaSocket(Socket socket, String clientId) {
        this.socket = socket;
        this.clientId = clientId;
    }

    KafkaSocket send(ApiMessage request, int version) throws IOException {
        var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, clientId, 0);
        ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(bytes.remaining())
                        .put(bytes)
                        .array());
        unanswered.add(header);
        return this;
    }

    AbstractResponse read() throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), unanswered.remove());
    }

    void close() throws IOException {
        socket.close();
    }
}
