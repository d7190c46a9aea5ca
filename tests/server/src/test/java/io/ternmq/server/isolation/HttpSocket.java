package io.ternmq.server.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.Locale;

/** An HTTP/1.1 connection. Unlike the JDK's client, it can choose its own address, and reads only on demand. */
final class HttpSocket {
    private final Socket socket;
    private final InputStream in;

    record Response(int status, String body) {}

    HttpSocket(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /** @param path relative to the API's base, and may be followed by fewer bytes than the length announces */
    HttpSocket send(String method, String path, int length, String body) throws IOException {
        String head = method + " /api/v1/" + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + length;
        socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(UTF_8));
        return this;
    }

    Response call(String method, String path, String body) throws IOException {
        return send(method, path, body.length(), body).read();
    }

    /** Returns the body of a request that must succeed. */
    String succeed(String method, String path, String body) throws IOException {
        Response response = call(method, path, body);
        assertThat(response.status).as("%s %s: %s", method, path, response.body).isLessThan(300);
        return response.body;
    }

    private Response read() throws IOException {
        int status = Integer.parseInt(line().split(" ", -1)[1]);
        int length = 0;
        boolean isChunked = false;
        for (String header = line(); !header.isEmpty(); header = line()) {
            String[] parts = header.toLowerCase(Locale.ROOT).split(": *", 2);
            length = parts[0].equals("content-length") ? Integer.parseInt(parts[1]) : length;
            isChunked |= parts[0].equals("transfer-encoding");
        }
        var body = new ByteArrayOutputStream();
        body.write(in.readNBytes(length));
        while (isChunked) {
            int chunkBytes = Integer.parseInt(line(), 16);
            body.write(in.readNBytes(chunkBytes));
            isChunked = line().isEmpty() && chunkBytes > 0;
        }
        return new Response(status, body.toString(UTF_8));
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the server has closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
