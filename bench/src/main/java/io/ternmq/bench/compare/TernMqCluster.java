package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A three-node TernMQ cluster with default settings.
 *
 * @param distributionDirectory holds {@code bin/tern}
 * @param workDirectory for data and logs
 * @param shards the number of shards
 */
record TernMqCluster(Path distributionDirectory, Path workDirectory, int shards) implements ClusterContender {
    private static final List<Integer> NODES = List.of(Ports.BROKER, Ports.BROKER + 1_000, Ports.BROKER + 2_000);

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
        Path data = Directories.recreate(workDirectory.resolve("ternmq-cluster-data"));
        ServerProcesses servers = new ServerProcesses(workDirectory.resolve("logs"));
        for (int port : NODES) {
            List<String> command = new ArrayList<>(
                    List.of(distributionDirectory.resolve("bin/tern").toString(), "server"));
            command.addAll(List.of("--data", data.resolve("n" + port).toString(), "--port", Integer.toString(port)));
            command.addAll(List.of("--cluster", String.join(",", addresses())));
            command.addAll(List.of("--set", "cluster.shards=" + shards));
            servers.start("ternmq-" + port, command, Map.of(), port);
        }
        for (int port : NODES) { // a node listens before the cluster has a leader
            servers.awaitOutput("ternmq-" + port, " is ready");
        }
        return servers;
    }

    @Override
    public int nodeCount() {
        return NODES.size();
    }

    @Override
    public List<Path> distribution() {
        return List.of(distributionDirectory.resolve("bin"), distributionDirectory.resolve("lib"));
    }
}
