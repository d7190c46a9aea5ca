package io.ternmq.server.isolation;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.ClusteredServer;
import io.ternmq.server.Clusters;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server or a cluster whose limits are so small that a neighbour reaches them in seconds. */
final class Testbed implements AutoCloseable {
    private final List<AutoCloseable> servers = new CopyOnWriteArrayList<>();
    private final List<Ports> entries = new ArrayList<>();

    private Testbed() {}

    private static String[] settings(Path folder, Ports node, String... more) {
        return Stream.concat(
                        Stream.of(
                                "broker.port=" + node.remoting(),
                                "grpc.port=" + node.grpc(),
                                "http.port=" + node.http(),
                                "mqtt.port=" + node.mqtt(),
                                "kafka.port=" + node.kafka(),
                                "connection.count-max=320",
                                "mqtt.sessions-max=640",
                                "mqtt.retained-max=3200",
                                "transaction.undecided-max=3200",
                                "mqtt.topics-max=100000",
                                "backup.destination=" + folder.resolve("backups"),
                                "memory.budget-size=32MiB"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    static Testbed server(Path folder) throws IOException {
        var testbed = new Testbed();
        var node = new Ports(NodePorts.find(1).get(0));
        testbed.servers.add(ServerFixture.start(folder.resolve("data"), settings(folder, node, "flush.mode=async")));
        testbed.entries.add(node);
        return testbed;
    }

    /** Returns a server that fsyncs, in a process of its own, so that the clients' garbage does not pause it. */
    static Testbed process(Path folder) throws IOException {
        var testbed = new Testbed();
        var node = new Ports(NodePorts.find(1).get(0));
        List<String> command = ChildJvm.command(
                "256m", ChildJvm.CLASS_PATH, Main.class.getName(), "server", "--data=" + folder.resolve("data"));
        Stream.of(settings(folder, node, "nameserver.port=0")).forEach(setting -> command.add("--set=" + setting));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        testbed.servers.add(() -> process.destroyForcibly().onExit().join());
        testbed.entries.add(node);
        await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(testbed::problems);
        return testbed;
    }

    /** Returns three nodes. Clients use the two followers, except for Kafka's, which a follower sends to the leader. */
    static Testbed cluster(Path folder) throws IOException {
        var testbed = new Testbed();
        List<Ports> nodes = NodePorts.find(3).stream().map(Ports::new).toList();
        String members =
                nodes.stream().map(node -> "127.0.0.1:" + node.remoting()).collect(Collectors.joining(","));
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(
                        () -> testbed.startNode(folder, node, members), work -> new Thread(work).start()))
                .toList()
                .forEach(CompletableFuture::join);
        Clusters.awaitLeaders(testbed.servers);
        List<ClusteredServer> started =
                testbed.servers.stream().map(ClusteredServer.class::cast).toList();
        ClusteredServer leader =
                started.stream().filter(Clusters::leadsFirstShard).findFirst().orElseThrow();
        for (ClusteredServer server : started) {
            if (server != leader) {
                testbed.entries.add(new Ports(server.kafkaPort() + 5, leader.kafkaPort()));
            }
        }
        return testbed;
    }

    private void startNode(Path folder, Ports node, String members) {
        String[] settings = settings(
                folder, node, "cluster.nodes=" + members, "cluster.election-timeout=8s", "cluster.balance-delay=1h");
        try {
            servers.add(ClusteredServer.start(ServerFixture.settings(folder.resolve("n" + node.remoting()), settings)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns one of the nodes that clients connect to. */
    Ports entry(int index) {
        return entries.get(index % entries.size());
    }

    /** Returns the subject and the detail of each problem. */
    List<String> problems() throws IOException {
        try (var operator = new Host("127.0.0.9", entry(0))) {
            JsonNode all = new ObjectMapper().readTree(operator.http().succeed("GET", "problems", ""));
            return all.findParents("subject").stream()
                    .map(problem -> problem.path("subject").asText() + ": "
                            + problem.path("detail").asText())
                    .toList();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            for (AutoCloseable server : servers) {
                server.close();
            }
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
