package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.HttpApi;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of three nodes in this process. */
final class Nodes implements AutoCloseable {
    private static final int HTTP_PORT_BELOW = 3;

    private final Path folder;
    private final List<String> settings;
    private final List<Integer> ports = NodePorts.find(3);
    private final Map<Integer, ClusteredServer> running = new ConcurrentHashMap<>();

    Nodes(Path folder, String... settings) throws IOException {
        this.folder = folder;
        this.settings = List.of(settings);
        ports.stream()
                .map(port -> CompletableFuture.runAsync(
                        () -> start(port, "cluster.nodes=" + addresses()), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        Clusters.awaitLeaders(running.values());
    }

    private void start(int port, String membership) {
        Stream<String> own = Stream.of(
                "broker.port=" + port,
                "http.port=" + (port - HTTP_PORT_BELOW),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "cluster.election-timeout=8s",
                membership);
        try {
            running.put(
                    port,
                    ClusteredServer.start(ServerFixture.settings(
                            folder.resolve("n" + port),
                            Stream.concat(own, settings.stream()).toArray(String[]::new))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Starts another node, and returns its address. */
    String add() throws IOException {
        int port = NodePorts.find(1).get(0);
        start(port, "cluster.join=" + addresses());
        return "127.0.0.1:" + port;
    }

    HttpApi http() {
        return new HttpApi(running.keySet().iterator().next() - HTTP_PORT_BELOW, "");
    }

    int leaderPort() {
        return await().ignoreExceptions().until(this::findLeaderPort, running::containsKey);
    }

    private int findLeaderPort() throws IOException, InterruptedException {
        for (JsonNode node : http().get("cluster/nodes").get("items")) {
            if (node.get("role").asText().equals("leader")) {
                return Integer.parseInt(node.get("address").asText().replace("127.0.0.1:", ""));
            }
        }
        return 0;
    }

    void stopLeader() {
        running.remove(leaderPort()).close();
    }

    @Override
    public void close() {
        running.values().forEach(ClusteredServer::close);
    }
}
