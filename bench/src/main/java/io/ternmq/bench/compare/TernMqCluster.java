package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A three-node TernMQ cluster with default settings.
 *
 * @param distributionDirectory holds {@code bin/tern}
 * @param workDirectory for data and logs
 * @param shards the number of shards
 * @param environment additional variables of the server processes
 */
record TernMqCluster(Path distributionDirectory, Path workDirectory, int shards, Map<String, String> environment)
        implements ClusterContender {
    static final List<Integer> NODES = List.of(Ports.BROKER, Ports.BROKER + 1_000, Ports.BROKER + 2_000);
    private static final int PEER_PORT_OFFSET = 1;
    private static final int KAFKA_PORT_OFFSET = -5;

    TernMqCluster(Path distributionDirectory, Path workDirectory, int shards) {
        this(distributionDirectory, workDirectory, shards, Map.of());
    }

    static List<Integer> peerPorts() {
        return NODES.stream().map(port -> port + PEER_PORT_OFFSET).toList();
    }

    static List<Integer> kafkaPorts() {
        return NODES.stream().map(port -> port + KAFKA_PORT_OFFSET).toList();
    }

    String kafkaAddress() {
        return kafkaPorts().stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    @Override
    public String name() {
        return "TernMQ";
    }

    @Override
    public String address() {
        return String.join(";", addresses());
    }

    private static List<String> addresses() {
        return NODES.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @Override
    public ServerProcesses start(Flush flush) throws IOException, InterruptedException {
        if (flush != Flush.SYNC) {
            throw new IllegalArgumentException("flush: " + flush + " (expected: SYNC, which a cluster always does)");
        }
        return start("cluster.replicas=0");
    }

    /** Starts with more {@code KEY=VALUE} settings. */
    ServerProcesses start(String... settings) throws IOException, InterruptedException {
        Directories.recreate(dataDirectory());
        return start(directories(NODES), List.of(settings));
    }

    /** Starts a node in each of three empty directories. */
    ServerProcesses start(List<Path> data, List<String> settings) throws IOException, InterruptedException {
        ServerProcesses servers = new ServerProcesses(workDirectory.resolve("logs"));
        startNodes(servers, NODES, data, options(settings.toArray(String[]::new)));
        return servers;
    }

    /** Starts a stopped node on its data, and waits until it is ready. */
    void startAgain(ServerProcesses servers, int port, String... settings) throws IOException, InterruptedException {
        startNodes(servers, List.of(port), directories(List.of(port)), options(settings));
    }

    private List<String> options(String... settings) {
        List<String> options = new ArrayList<>(
                List.of("--cluster", String.join(",", addresses()), "--set", "cluster.shards=" + shards));
        for (String setting : settings) {
            options.addAll(List.of("--set", setting));
        }
        return options;
    }

    /** Lets more nodes join the three. */
    void join(ServerProcesses servers, int count) throws IOException, InterruptedException {
        List<Integer> ports = IntStream.range(NODES.size(), NODES.size() + count)
                .mapToObj(node -> Ports.BROKER + node * 1_000)
                .toList();
        startNodes(servers, ports, directories(ports), List.of("--join", String.join(",", addresses())));
    }

    private List<Path> directories(List<Integer> ports) {
        return ports.stream().map(this::directory).toList();
    }

    Path directory(int port) {
        return dataDirectory().resolve("n" + port);
    }

    private void startNodes(ServerProcesses servers, List<Integer> ports, List<Path> data, List<String> options)
            throws IOException, InterruptedException {
        for (int port : ports) {
            List<String> command = new ArrayList<>(
                    List.of(distributionDirectory.resolve("bin/tern").toString(), "server"));
            command.addAll(List.of("--data", data.get(ports.indexOf(port)).toString()));
            command.addAll(List.of("--port", Integer.toString(port)));
            command.addAll(options);
            servers.start("ternmq-" + port, command, environment, port);
        }
        for (int port : ports) { // a node listens before the cluster has a leader
            servers.awaitOutput("ternmq-" + port, " is ready");
        }
    }

    Path dataDirectory() {
        return workDirectory.resolve("ternmq-cluster-data");
    }

    @Override
    public int nodeCount() {
        return NODES.size();
    }
}
