package io.ternmq.cli.mqtt;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A blocking byte stream to an MQTT server. One thread may read while another writes. */
record MqttTransport(InputStream in, Writer out, Closeable closer) {
    interface Writer {
        void write(byte[] bytes) throws IOException;
    }

    /**
     * @param address {@code mqtt://}, {@code ws://} or {@code wss://}
     * @param tls if null, {@code wss://} uses the JVM's trust store and the other schemes use plain text
     */
    static MqttTransport open(URI address, @Nullable SSLContext tls, Duration timeout) throws IOException {
        return address.getScheme().equals("mqtt") ? socket(address, tls, timeout) : webSocket(address, tls, timeout);
    }

    private static MqttTransport socket(URI address, @Nullable SSLContext tls, Duration timeout) throws IOException {
        Socket plain = new Socket();
        try {
            plain.setTcpNoDelay(true);
            plain.connect(new InetSocketAddress(address.getHost(), address.getPort()), (int) timeout.toMillis());
            Socket socket = plain;
            if (tls != null) {
                var secure = (SSLSocket)
                        tls.getSocketFactory().createSocket(plain, address.getHost(), address.getPort(), true);
                SSLParameters parameters = secure.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                secure.setSSLParameters(parameters);
                secure.setSoTimeout((int) timeout.toMillis());
                secure.startHandshake();
                secure.setSoTimeout(0);
                socket = secure;
            }
            return new MqttTransport(
                    new BufferedInputStream(socket.getInputStream()), socket.getOutputStream()::write, plain);
        } catch (IOException e) {
            plain.close();
            throw e;
        }
    }

    private static MqttTransport webSocket(URI address, @Nullable SSLContext tls, Duration timeout) throws IOException {
        HttpClient.Builder client = HttpClient.newBuilder();
        if (tls != null) {
            client.sslContext(tls);
        }
        var frames = new Frames();
        WebSocket socket = await(client.build()
                .newWebSocketBuilder()
                .connectTimeout(timeout)
                .subprotocols("mqtt")
                .buildAsync(address, frames));
        return new MqttTransport(frames, bytes -> await(socket.sendBinary(ByteBuffer.wrap(bytes), true)), () -> {
            socket.abort();
            frames.end();
        });
    }

    private static WebSocket await(CompletableFuture<WebSocket> step) throws IOException {
        try {
            return step.join();
        } catch (CompletionException e) {
            throw new IOException(
                    e.getCause() instanceof WebSocketHandshakeException rejected
                            ? "HTTP " + rejected.getResponse().statusCode() + " instead of a WebSocket"
                            : String.valueOf(e.getCause()),
                    e);
        }
    }

    /**
     * Presents WebSocket data as a stream. It requests the next chunk only after the previous one has been read, so at
     * most one chunk is queued.
     */
    private static final class Frames extends InputStream implements WebSocket.Listener {
        private final BlockingQueue<Part> parts = new LinkedBlockingQueue<>();
        private Part current = new Part(ByteBuffer.allocate(0), () -> {});

        /** @param requestNext null at the end of the stream */
        private record Part(ByteBuffer bytes, @Nullable Runnable requestNext) {}

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean isLast) {
            parts.add(new Part(ByteBuffer.allocate(data.remaining()).put(data).flip(), () -> socket.request(1)));
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            end();
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            end();
        }

        void end() {
            parts.add(new Part(ByteBuffer.allocate(0), null));
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] to, int index, int length) throws IOException {
            while (!current.bytes.hasRemaining()) {
                if (current.requestNext == null) {
                    return -1;
                }
                current.requestNext.run();
                try {
                    current = parts.take();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted", e);
                }
            }
            int count = Math.min(length, current.bytes.remaining());
            current.bytes.get(to, index, count);
            return count;
        }
    }
}
