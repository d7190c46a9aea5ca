package io.ternmq.server.memory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A remoting connection that pipelines any requests, without a client library's own limits. */
public final class RemotingSocket implements AutoCloseable {
    private static final Pattern CODE = Pattern.compile("\"code\":(\\d+)");
    private static final int TIMEOUT_MS = 120_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    /** @param code -1 at the end of the connection */
    public record Response(int code, String header, int bodyBytes) {
        /** Null unless the server is busy or has closed the connection. */
        public String rejection() {
            return code == -1 ? "closed" : code == 0 || code == 19 ? null : header;
        }
    }

    RemotingSocket(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RemotingSocket(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1024));
    }

    /** @param fields names and values in turn */
    public RemotingSocket send(int code, String body, Object... fields) throws IOException {
        var header =
                new StringBuilder("{\"code\":" + code + ",\"flag\":0,\"opaque\":1,\"version\":475,\"extFields\":{");
        for (int i = 0; i < fields.length; i += 2) {
            header.append(i == 0 ? "\"" : ",\"")
                    .append(fields[i])
                    .append("\":\"")
                    .append(fields[i + 1])
                    .append('"');
        }
        byte[] headerBytes = header.append("}}").toString().getBytes(UTF_8);
        byte[] bodyBytes = body.getBytes(UTF_8);
        out.writeInt(Integer.BYTES + headerBytes.length + bodyBytes.length);
        out.writeInt(headerBytes.length);
        out.write(headerBytes);
        out.write(bodyBytes);
        return this;
    }

    public void flush() throws IOException {
        out.flush();
    }

    /** Skips requests of the server. */
    public Response read() throws IOException {
        try {
            out.flush();
            while (true) {
                int length = in.readInt();
                int headerLength = in.readInt() & 0xFF_FFFF;
                String header = new String(in.readNBytes(headerLength), UTF_8);
                int bodyBytes = length - Integer.BYTES - headerLength;
                in.skipNBytes(bodyBytes);
                Matcher code = CODE.matcher(header);
                if (header.contains("\"flag\":1") && code.find()) {
                    return new Response(Integer.parseInt(code.group(1)), header, bodyBytes);
                }
            }
        } catch (EOFException | SocketException closed) {
            return new Response(-1, "", 0);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
