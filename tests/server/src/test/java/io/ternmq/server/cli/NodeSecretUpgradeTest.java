package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.LastRelease;
import io.ternmq.server.NodePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/upgrade.md with a released cluster that has neither users nor a secret. */
@Tag("soak")
class NodeSecretUpgradeTest {
    private final TestNode[] nodes = new TestNode[3];
    private final CommandRun tern = new CommandRun();
    private final List<String> sent = new ArrayList<>();
    private List<Integer> ports = List.of();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        for (TestNode node : nodes) {
            if (node != null) {
                node.kill();
            }
        }
    }

    @Test
    void theClusterServesThroughTheThreeRoundsAndThenRejectsStrangers() throws Exception {
        ports = NodePorts.find(nodes.length);
        List<String> released = released();
        for (int node = 0; node < nodes.length; node++) {
            start(node, released);
        }
        send("before");
        String secret = "--set=cluster.secret-file="
                + Files.writeString(folder.resolve("secret"), "c2VjcmV0IG9mIHRoZSBub2RlcyBvZiB0aGlzIHRlc3Q=");

        nodes[0].stop();
        start(0, TestNode.Forked.java(), "--set=access=off");
        assertThat(nodes[0].awaitFailure()).contains("cluster.secret-file", "cluster.tls-mode=allowed");
        start(0, TestNode.Forked.java(), secret, "--set=cluster.tls-mode=allowed");
        assertThat(nodes[0].awaitFailure()).contains("access=required", "access=off");

        for (String mode : List.of("allowed", "preferred", "required")) {
            for (int node = 0; node < nodes.length; node++) {
                nodes[node].stop();
                start(node, TestNode.Forked.java(), secret, "--set=access=off", "--set=cluster.tls-mode=" + mode);
                var started = (TestNode.Forked) nodes[node];
                patiently().until(() -> started.output().contains("is ready"));
                send(mode + node);
            }
        }

        // The majority now needs the released node, so each version must accept the certificate of the other.
        nodes[0].stop();
        start(0, released, secret, "--set=access=off");
        nodes[2].stop();
        send("mixed");

        var client = new ServerCommands(address(0));
        client.succeed("list orders --json");
        assertThat(client.bodies()).containsAll(sent);
        assertThat(tern.run("cluster", "status", "--node", address(0))).isOne();
    }

    private static List<String> released() throws IOException {
        String home = LastRelease.oldestSupportedDirectory().toString();
        return List.of("env", "TERN_CACHE=/dev/null", "TERN_JAVA_OPTS=-XX:TieredStopAtLevel=1", home + "/bin/tern");
    }

    private void start(int node, List<String> program, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--data=" + folder.resolve("n" + node),
                "--host=0.0.0.0",
                "--advertise=127.0.0.1",
                "--port=" + ports.get(node),
                "--cluster=" + ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")),
                "--set=cluster.election-timeout=5s"));
        for (String protocol : List.of("grpc", "http", "mqtt", "kafka")) {
            arguments.add("--set=" + protocol + ".enabled=false");
        }
        arguments.addAll(List.of(options));
        nodes[node] = new TestNode.Forked(program, arguments, folder.resolve(node + ".log"));
    }

    private String address(int node) {
        return "127.0.0.1:" + ports.get(node);
    }

    private void send(String body) {
        patiently().untilAsserted(() -> new ServerCommands(address(1)).succeed("pub orders --body " + body));
        sent.add(body);
    }
}
