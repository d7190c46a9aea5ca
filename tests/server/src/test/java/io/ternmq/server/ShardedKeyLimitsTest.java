package io.ternmq.server;

import static io.ternmq.server.TenantJobs.GROUP;
import static io.ternmq.server.TenantJobs.TOPIC;
import static io.ternmq.server.TenantJobs.hold;
import static io.ternmq.server.TenantJobs.limit;
import static io.ternmq.server.TenantJobs.patiently;
import static io.ternmq.server.TenantJobs.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Filter;
import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a fair key hold for all shards together. */
@Tag("slow")
class ShardedKeyLimitsTest {
    private final TenantJobs jobs = new TenantJobs();
    private final List<AutoCloseable> servers = new CopyOnWriteArrayList<>();
    private List<Integer> ports = List.of();

    @TempDir
    private Path folder;

    @AfterEach
    void stop() throws Exception {
        while (!servers.isEmpty()) {
            servers.remove(0).close();
        }
    }

    @Test
    void threeBacklogsTakeTurnsWithOnePermit() throws Exception {
        startServer(3);
        try (TernMQ mq = openWithTopic()) {
            limit(mq, 1);
            send(mq, TOPIC, "acme", 3_000);
            jobs.consume(mq, TOPIC);

            patiently().until(() -> shardsThatDelivered() == 3);
            assertThat(jobs.count("acme")).as("less than one shard's backlog").isLessThan(700);
            assertThat(jobs.peaks).containsEntry("acme", 1);

            limit(mq, 4);
            patiently().until(() -> jobs.peaks.get("acme") >= 4);
            jobs.awaitCount("acme", jobs.handled.size() + 200);
            assertThat(jobs.peaks).containsEntry("acme", 4);
        }
    }

    /** The delay makes the receiver wait in all shards. Two of its long polls are still open when it has its job. */
    @Test
    void aBusyReceiverGivesBackWhatItsOtherLongPollsBring() throws Exception {
        startServer(3);
        try (TernMQ mq = openWithTopic();
                Receiver busy = mq.receiver(GROUP, TOPIC).open()) {
            limit(mq, 1);
            mq.send(TenantJobs.job(TOPIC, "acme").delay(Duration.ofSeconds(1)));
            assertThat(busy.receive(1, Duration.ofHours(1), Duration.ofMinutes(1)))
                    .hasSize(1);
            send(mq, TOPIC, "other", 24);
            jobs.consume(mq, TOPIC);

            jobs.awaitCount("other", 24);
            assertThat(jobs.handled).allMatch(job -> job.attempt() == 1);
        }
    }

    @Test
    void threeShardsShareOneRate() throws Exception {
        startServer(3);
        try (TernMQ mq = openWithTopic()) {
            mq.admin().configureGroup(GROUP, group -> group.fairBy("tenant").ratePerKey(30));
            send(mq, TOPIC, "acme", 90);
            long startNs = System.nanoTime();
            jobs.consume(mq, TOPIC);
            jobs.awaitCount("acme", 90);

            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(Duration.ofMillis(1_990));
        }
    }

    @Test
    @Tag("soak")
    void manyMoreKeysThanAReportListsAreAllServed() throws Exception {
        startServer(3);
        try (TernMQ mq = openWithTopic()) {
            limit(mq, 1);
            int count = Integer.getInteger("ternmq.keys", 50_000);
            for (int from = 0; from < count; from += 500) {
                mq.send(IntStream.range(from, from + 500)
                        .mapToObj(i -> TenantJobs.job(TOPIC, "tenant-" + i))
                        .toList());
            }
            mq.consumer(GROUP)
                    .onBatch(TOPIC, Filter.all(), 100, jobs.handled::addAll)
                    .start();

            patiently().until(() -> jobs.handled.size() >= count);
        }
    }

    @Test
    @Tag("soak")
    void aLeaseKeepsItsPermitThroughAnAddedShardAndARestart() throws Exception {
        startServer(1);
        try (TernMQ holding = openWithTopic()) {
            Lease lease = holdTheOnlyPermit(holding);
            holding.admin().addShard(2);
            holding.admin().putTopic(TOPIC, 3);
            try (TernMQ mq = open()) {
                send(mq, TOPIC, "acme", 30);
                jobs.consume(mq, TOPIC);
                jobs.assertWaits(mq, TOPIC, "acme");
                assertThat(shardsThatDelivered()).isEqualTo(2);

                stop();
                startServer(2);
                jobs.assertWaits(mq, TOPIC, "acme");
                finish(lease);
            }
        }
    }

    @Test
    @Tag("soak")
    void aLeaseKeepsItsPermitWhenTheLedgerFailsOver() throws Exception {
        List<ClusteredServer> nodes = startCluster(3);
        try (TernMQ mq = openWithTopic()) {
            Lease lease = holdTheOnlyPermit(mq);
            send(mq, TOPIC, "acme", 30);
            jobs.consume(mq, TOPIC);
            jobs.assertWaits(mq, TOPIC, "acme");

            ClusteredServer lender = patiently()
                    .until(
                            () -> nodes.stream()
                                    .filter(Clusters::leadsFirstShard)
                                    .toList(),
                            found -> found.size() == 1)
                    .get(0);
            servers.remove(lender);
            lender.close();
            Clusters.awaitLeaders(servers);
            jobs.assertWaits(mq, TOPIC, "acme");
            finish(lease);
        }
    }

    @Test
    @Tag("soak")
    void aShardWithoutALeaderIsNamedAsTheCauseOfAStall() throws Exception {
        ClusteredServer node = startCluster(1).get(0);
        try (TernMQ mq = openWithTopic()) {
            limit(mq, 1);
            var http = new HttpApi(ports.get(0) - 3, "");
            String job = "{\"body\":\"job\",\"properties\":{\"tenant\":\"acme\"}}";
            http.text("POST", "topics/jobs/messages?broker=broker-a-shard-1", job);
            var _ = hold(mq.receiver(GROUP, TOPIC).open(), Duration.ofHours(1));
            http.text("POST", "topics/jobs/messages?broker=broker-a", job);
            jobs.consume(mq, TOPIC);
            node.shard(1).startedNode().close();

            patiently()
                    .untilAsserted(() -> assertThat(http.text("GET", "problems", ""))
                            .contains("permits-stalled", "shard 1 holds permits"));
            assertThat(jobs.handled).isEmpty();
        }
    }

    private static Lease holdTheOnlyPermit(TernMQ mq) throws Exception {
        limit(mq, 1);
        send(mq, TOPIC, "acme", 1);
        return hold(mq.receiver(GROUP, TOPIC).open(), Duration.ofHours(1));
    }

    private void finish(Lease lease) {
        lease.ack();
        jobs.awaitCount("acme", 30);
        assertThat(jobs.peaks).containsEntry("acme", 1);
    }

    private long shardsThatDelivered() {
        return jobs.handled.stream()
                .map(job -> job.partition().broker())
                .distinct()
                .count();
    }

    private TernMQ open() {
        return PatientClient.open("tern://" + addresses());
    }

    private TernMQ openWithTopic() {
        TernMQ mq = open();
        mq.admin().putTopic(TOPIC, 2);
        return mq;
    }

    private String addresses() {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    private static String[] settings(int port, String... more) {
        return Stream.concat(
                        Stream.of(
                                "broker.port=" + port,
                                "http.port=" + (port - 3),
                                "grpc.enabled=false",
                                "mqtt.enabled=false"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    private void startServer(int shards) throws IOException {
        ports = ports.isEmpty() ? NodePorts.find(1) : ports;
        servers.add(ServerFixture.start(folder, settings(ports.get(0), "server.shards=" + shards)));
    }

    private List<ClusteredServer> startCluster(int nodeCount) throws IOException {
        ports = NodePorts.find(nodeCount);
        List<ClusteredServer> nodes = ports.stream()
                .map(port -> CompletableFuture.supplyAsync(() -> startNode(port), work -> new Thread(work).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        servers.addAll(nodes);
        Clusters.awaitLeaders(nodes);
        return nodes;
    }

    private ClusteredServer startNode(int port) {
        try {
            return ClusteredServer.start(ServerFixture.settings(
                    folder.resolve("node-" + port),
                    settings(port, "cluster.nodes=" + addresses(), "cluster.shards=3", "cluster.election-timeout=5s")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
