package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.TernServer;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.settings.ServerConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A server or a cluster in this process, with Kafka's clients for it. */
final class KafkaSetup implements AutoCloseable {

    private final List<AutoCloseable> servers = new CopyOnWriteArrayList<>();
    private final List<Integer> kafkaPorts = new CopyOnWriteArrayList<>();
    private final List<Integer> clientPorts = new CopyOnWriteArrayList<>();

    private KafkaSetup() {}

    static KafkaSetup server(Path folder, int shards, String... settings) throws IOException {
        var setup = new KafkaSetup();
        int port = NodePorts.find(1).get(0);
        TernServer server = TernServer.start(config(folder, port, settings, "server.shards=" + shards));
        setup.add(server, server.kafkaPort(), port);
        return setup;
    }

    static KafkaSetup cluster(Path folder, int shards, String... settings) throws IOException {
        var setup = new KafkaSetup();
        List<Integer> ports = NodePorts.find(3);
        String[] own = {
            "cluster.nodes=" + addresses(ports),
            "cluster.shards=" + shards,
            "cluster.election-timeout=8s",
            "cluster.balance-delay=1h"
        };
        ports.stream()
                .map(port -> CompletableFuture.runAsync(
                        () -> setup.startNode(config(folder, port, settings, own), port),
                        work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        Clusters.awaitLeaders(setup.servers);
        return setup;
    }

    private static ServerConfig config(Path folder, int port, String[] settings, String... own) {
        Stream<String> usual =
                Stream.of("broker.port=" + port, "grpc.enabled=false", "mqtt.enabled=false", "http.enabled=false");
        return ServerFixture.settings(
                folder.resolve("n" + port),
                Stream.of(usual, Stream.of(own), Stream.of(settings))
                        .flatMap(each -> each)
                        .toArray(String[]::new));
    }

    private void startNode(ServerConfig config, int port) {
        try {
            ClusteredServer node = ClusteredServer.start(config);
            add(node, node.kafkaPort(), port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void add(AutoCloseable server, int kafkaPort, int clientPort) {
        servers.add(server);
        kafkaPorts.add(kafkaPort);
        clientPorts.add(clientPort);
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    List<Integer> kafkaPorts() {
        return kafkaPorts;
    }

    List<Integer> clientPorts() {
        return clientPorts;
    }

    /** Runs a command, with the credentials once their file exists, and returns its output. */
    String tern(String commandLine, Path credentials) {
        String all = commandLine + " --timeout 30s --connect 127.0.0.1:" + clientPorts.get(0)
                + (Files.exists(credentials) ? " --credentials " + credentials : "");
        var run = new CommandRun();
        assertThat(run.run(all.split(" ", -1))).as(run::err).isZero();
        return run.out();
    }

    /** Returns the URL for the Java API. */
    String url() {
        return "tern://" + addresses(clientPorts);
    }

    /** @param settings as {@code key=value} */
    Map<String, Object> clientSettings(String... settings) {
        Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", addresses(kafkaPorts)));
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
        return all;
    }

    KafkaProducer<byte[], byte[]> producer(String... settings) {
        return new KafkaProducer<>(clientSettings(settings), new ByteArraySerializer(), new ByteArraySerializer());
    }

    KafkaConsumer<byte[], byte[]> consumer(String... settings) {
        return new KafkaConsumer<>(clientSettings(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /** Stops the node that has this Kafka port. */
    void stop(int kafkaPort) {
        close(servers.get(kafkaPorts.indexOf(kafkaPort)));
    }

    private static void close(AutoCloseable server) {
        try {
            server.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        servers.forEach(KafkaSetup::close);
    }
}
