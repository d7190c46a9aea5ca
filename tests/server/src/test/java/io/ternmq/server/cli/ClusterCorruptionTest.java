package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One replica has a corrupt copy of a message, and consumers must get the message all the same. */
@Tag("soak")
class ClusterCorruptionTest {
    private static final String START = "## Start a cluster";
    private static final String FIRST = "order-0-end";
    private static final String SECOND = "order-1-end";

    @TempDir
    private Path directory;

    @Test
    void aConsumerWaitsForTheRepairOnTheLeader() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow(START);
            cluster.transferTo(1);
            cluster.check();
            cluster.check();
            cluster.stop(1); // fsyncs the commit log, which a repair needs
            cluster.restart(1).awaitReady();
            cluster.transferTo(1);

            corrupt(cluster.data(1), FIRST);

            assertDelivered(cluster, 1);
        }
    }

    @Test
    void aMessageThatWasCorruptAtAFollowersStartIsDeliveredWhenItLeads() throws Exception {
        try (var cluster = new DocumentedCluster(directory, 1)) {
            cluster.follow(START);
            cluster.transferTo(1);
            cluster.check();
            cluster.check();
            cluster.kill(3);

            corrupt(cluster.data(3), FIRST);
            cluster.restart(3).awaitReady();
            cluster.transferTo(3);

            assertDelivered(cluster, 3);
        }
    }

    private static void corrupt(Path data, String body) throws IOException {
        Path segment = data.resolve("shard-0/log/00000000000000000000.log");
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            var start = new byte[(int) Math.min(file.length(), 1 << 20)];
            file.readFully(start);
            int position = new String(start, ISO_8859_1).indexOf(body);
            assertThat(position).isPositive();
            file.seek(position);
            file.write(start[position] ^ 1);
        }
    }

    private static void assertDelivered(DocumentedCluster cluster, int node) {
        String take = "/api/v1/groups/billing/take?topic=orders&count=10&wait=1s";
        var received = new StringBuilder();
        patiently().untilAsserted(() -> {
            received.append(cluster.request(node, "POST", take, "").body());
            assertThat(received).contains(FIRST, SECOND);
        });
    }
}
