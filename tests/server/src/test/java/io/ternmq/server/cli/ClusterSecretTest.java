package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.address;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterSecretTest {
    private static final String OLD = "a".repeat(32);
    private static final String NEW = "b".repeat(32);

    @TempDir
    private Path directory;

    /** With two nodes, every acknowledged send shows that a restarted node reaches one that is a step behind. */
    @Test
    void aRunningClusterTurnsOnTlsAndRotatesItsSecretOneNodeAtATime() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            TestNode first = cluster.start(command(1));
            cluster.start(command(2)).awaitReady();
            first.awaitReady();
            cluster.send(1);

            for (String config : List.of(
                    config("allowed", "allowed", OLD),
                    config("preferred", "preferred", OLD),
                    config("both", "required", OLD, NEW),
                    config("new", "required", NEW))) {
                for (int node = 1; node <= 2; node++) {
                    cluster.stop(node);
                    cluster.start(command(node) + config).awaitReady();
                    cluster.send(node);
                }
            }

            String status = "tern cluster status --node " + address(1);
            cluster.succeed(status + " --config new");
            assertThat(cluster.run(status)).isNotZero();
            assertThat(cluster.output()).contains("cluster.secret-file");
            assertThat(cluster.run(status + config("old", "required", OLD))).isNotZero();
            assertThat(cluster.output()).contains("cluster.secret-file");
            cluster.succeed("tern user create admin --role admin --connect " + address(1));
            assertThat(cluster.data(1).resolve("access.key"))
                    .hasSameBinaryContentAs(cluster.data(2).resolve("access.key"));
        }
    }

    private static String command(int node) {
        return "tern server --data n" + node + " --port 1" + (node - 1) + "911 --cluster " + address(1) + ","
                + address(2);
    }

    private String config(String name, String mode, String... secrets) throws IOException {
        Path secret = Files.write(directory.resolve(name + ".secret"), List.of(secrets));
        Files.write(directory.resolve(name), List.of("cluster.secret-file=" + secret, "cluster.tls-mode=" + mode));
        return " --config " + name;
    }
}
