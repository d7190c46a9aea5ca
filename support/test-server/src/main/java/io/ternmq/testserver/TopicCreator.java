package io.ternmq.testserver;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Creates topics with Kafka's CreateTopics request, so that names, partitions and settings mean what they do for
 * Kafka's admin client. That client need not be on the class path.
 */
record TopicCreator(String host, int port) {
    static final int SERVER_DEFAULT = -1;

    private static final int API_KEY = 19;
    private static final int API_VERSION = 4;
    private static final int TOPIC_ALREADY_EXISTS = 36;
    private static final int TIMEOUT_MS = 60_000;

    private record Result(String topic, int errorCode, String message) {
        void check() {
            if (errorCode != 0) {
                throw new IllegalArgumentException("cannot create the topic '" + topic + "': " + message);
            }
        }
    }

    void create(String name, int partitions, Map<String, String> configs) {
        send(name, partitions, configs).check();
    }

    void createIfAbsent(String name) {
        Result result = send(name, SERVER_DEFAULT, Map.of());
        if (result.errorCode() != TOPIC_ALREADY_EXISTS) {
            result.check();
        }
    }

    private Result send(String name, int partitions, Map<String, String> configs) {
        try (var socket = new Socket(host, port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.setTcpNoDelay(true);
            byte[] request = request(name, partitions, configs);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.length);
            out.write(request);
            var in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(4L * Integer.BYTES); // size, correlation id, throttle time, number of topics
            return new Result(readString(in), in.readShort(), readString(in));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create the topic '" + name + "' at " + host + ":" + port
                            + " (expected: a running server that requires neither TLS nor a login)",
                    e);
        }
    }

    private static byte[] request(String name, int partitions, Map<String, String> configs) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeShort(API_KEY);
        out.writeShort(API_VERSION);
        out.writeInt(0); // correlation id
        writeString(out, "ternmq-test-server");
        out.writeInt(1); // topics
        writeString(out, name);
        out.writeInt(partitions);
        out.writeShort(SERVER_DEFAULT); // replication factor
        out.writeInt(0); // assignments
        out.writeInt(configs.size());
        for (Map.Entry<String, String> config : configs.entrySet()) {
            writeString(out, config.getKey());
            writeString(out, config.getValue());
        }
        out.writeInt(TIMEOUT_MS);
        out.writeBoolean(false); // validate only
        return bytes.toByteArray();
    }

    private static void writeString(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > Short.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "topic name or setting: " + bytes.length + " bytes (expected: at most " + Short.MAX_VALUE + ")");
        }
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    private static String readString(DataInputStream in) throws IOException {
        return new String(in.readNBytes(Math.max(0, in.readShort())), StandardCharsets.UTF_8);
    }
}
