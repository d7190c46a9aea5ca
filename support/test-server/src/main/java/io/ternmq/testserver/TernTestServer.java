package io.ternmq.testserver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A server in this process, with free loopback ports and a temporary data directory. Several can run side by side.
 * Thread-safe.
 */
public final class TernTestServer implements AutoCloseable {
    /** As with {@code @EmbeddedKafka}, so that its tests find the partitions that they expect. */
    static final int DEFAULT_PARTITIONS = 2;

    private static final String HOST = "127.0.0.1";

    private final IsolatedServer server;
    private final Path directory;
    private boolean isClosed;

    private TernTestServer(IsolatedServer server, Path directory) {
        this.server = server;
        this.directory = directory;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns Kafka's {@code bootstrap.servers}. */
    public String bootstrapServers() {
        return HOST + ":" + enabled("kafka", server.ports().kafka());
    }

    /** Returns the address of RocketMQ's name server. */
    public String nameServer() {
        return HOST + ":" + server.ports().nameServer();
    }

    /** Returns the address for {@code TernMQ.open}. */
    public String address() {
        return "tern://" + nameServer();
    }

    /** Returns the MQTT address, as {@code tcp://host:port}. */
    public String mqttUrl() {
        return "tcp://" + HOST + ":" + enabled("mqtt", server.ports().mqtt());
    }

    /** Returns the endpoints for RocketMQ's gRPC clients. Needs the setting {@code grpc.enabled=true}. */
    public String grpcEndpoints() {
        return HOST + ":" + enabled("grpc", server.ports().grpc());
    }

    /** Returns the URL of the REST API and the console. Needs the setting {@code http.enabled=true}. */
    public String httpUrl() {
        return "http://" + HOST + ":" + enabled("http", server.ports().http());
    }

    /**
     * Creates topics with the server's default number of partitions.
     *
     * @throws IllegalArgumentException if a topic exists or its name is invalid
     */
    public void addTopics(String... names) {
        for (String name : names) {
            addTopic(name, TopicCreator.SERVER_DEFAULT, Map.of());
        }
    }

    /**
     * Creates a topic.
     *
     * @param configs Kafka's topic settings, such as {@code cleanup.policy}
     * @throws IllegalArgumentException if the topic exists or an argument is invalid
     */
    public void addTopic(String name, int partitions, Map<String, String> configs) {
        topicCreator().create(name, partitions, configs);
    }

    IsolatedServer.BoundPorts ports() {
        return server.ports();
    }

    private synchronized TopicCreator topicCreator() {
        if (isClosed) {
            throw new IllegalStateException("the test server is closed");
        }
        return new TopicCreator(HOST, enabled("kafka", server.ports().kafka()));
    }

    private static int enabled(String listener, int port) {
        if (port == 0) {
            throw new IllegalStateException("the test server has no " + listener + " listener (expected: the setting "
                    + listener + ".enabled=true)");
        }
        return port;
    }

    /** Stops the server and deletes its temporary directory. Does nothing the second time. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            server.close();
        } finally {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(TernTestServer.class).warn("Cannot delete {}", directory, e);
        }
    }

    /** Configures a server. Not thread-safe. */
    public static final class Builder {
        private static final Set<String> OTHER_MODES = Set.of("cluster.nodes", "cluster.join", "store.url");

        private final List<String> topics = new ArrayList<>();
        private final Map<String, String> settings = new LinkedHashMap<>();

        private Builder() {
            for (String listener : List.of("nameserver", "broker", "kafka", "mqtt", "grpc", "http")) {
                settings.put(listener + ".port", "0");
            }
            // Their libraries take long to load, and few tests need them.
            settings("grpc.enabled=false", "http.enabled=false");
            settings("flush.mode=async", "log.segment-size=16MiB");
            partitions(DEFAULT_PARTITIONS);
        }

        /** Adds topics to create at the start, unless they exist. */
        public Builder topics(String... names) {
            topics.addAll(List.of(names));
            return this;
        }

        /** Sets the partitions of these topics, and of those that Kafka's clients auto-create. The default is 2. */
        public Builder partitions(int count) {
            return settings("kafka.partitions=" + count);
        }

        /** Adds server settings, each as {@code key=value}. A later value overrides an earlier one. */
        public Builder settings(String... pairs) {
            for (String pair : pairs) {
                String[] parts = pair.split("=", 2);
                if (parts.length < 2) {
                    throw new IllegalArgumentException("setting: '" + pair + "' (expected: key=value)");
                }
                String key = parts[0].strip();
                if (OTHER_MODES.contains(key)) {
                    throw new IllegalArgumentException(
                            "setting: '" + key + "' (expected: a setting of a standalone server with its own log)");
                }
                settings.put(key, parts[1]);
            }
            return this;
        }

        /**
         * Returns a server that accepts clients and has the topics.
         *
         * @throws IllegalArgumentException if a setting or topic is invalid
         * @throws IllegalStateException if the server cannot start, for example because a fixed port is in use
         */
        public TernTestServer start() {
            TernTestServer server = open();
            try {
                topics.forEach(topic -> server.topicCreator().createIfAbsent(topic));
                return server;
            } catch (RuntimeException | Error failure) {
                server.close();
                throw failure;
            }
        }

        private TernTestServer open() {
            Path directory;
            try {
                directory = Files.createTempDirectory("ternmq-test-data-");
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create the test server's directory in java.io.tmpdir", e);
            }
            try {
                Map<String, String> all = new LinkedHashMap<>(settings);
                all.putIfAbsent("data.dir", directory.toString());
                return new TernTestServer(IsolatedServer.start(ServerClassLoader.shared(), all), directory);
            } catch (RuntimeException | Error failure) {
                delete(directory);
                throw failure;
            }
        }
    }
}
