package io.ternmq.bench.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** The server ports. All contenders use the same ones, since they run one at a time. */
final class Ports {
    static final int NAME_SERVER = 9_876;
    static final int BROKER = 10_911;
    static final int GRPC = 8_081;
    static final int MQTT = 1_883;
    static final int KAFKA = 9_092;
    static final int KAFKA_CONTROLLER = 9_093;

    /** TernMQ's port for Kafka's clients, while Kafka may run too. */
    static final int KAFKA_BESIDE = 9_094;

    private static final int CONNECT_TIMEOUT_MS = 200;

    private Ports() {}

    /** Waits for a port that TernMQ opens after its first one. */
    static void awaitListening(int port) throws IOException, InterruptedException {
        for (int attempt = 0; !isListening(port); attempt++) {
            if (attempt == 6_000) {
                throw new IOException("TernMQ does not listen on port " + port);
            }
            Thread.sleep(10); // a starting server sends no notification
        }
    }

    static boolean isListening(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
