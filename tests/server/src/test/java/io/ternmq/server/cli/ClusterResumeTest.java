package io.ternmq.server.cli;

import static io.ternmq.server.cli.DocumentedCluster.SOAK_ROUNDS;
import static io.ternmq.server.cli.DocumentedCluster.documented;
import static io.ternmq.server.cli.DocumentedCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kills the leader under ordered traffic of TernMQ's client, HTTP and mosquitto's MQTT clients, and prints how long each was interrupted.
 * Run by {@code bench/soak --cluster}. It fails only where a client waits for a lease or a route refresh, which take 30 s or more.
 */
@Tag("soak")
class ClusterResumeTest {
    private static final Duration STALL = Duration.ofSeconds(20);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Pattern LEASE = Pattern.compile("\"lease\":\"([^\"]*)\"");
    private static final Pattern BODY = Pattern.compile("http-\\d+-end");
    private static final int MQTT_ABOVE = 4;

    @TempDir
    private Path directory;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean ended;

    /** One attempt, at the given node where the protocol has no list of them. */
    private interface Step {
        void run(int node, int sequence) throws Exception;
    }

    /** Messages of one protocol, each with the time of the first attempt to send it. */
    private static final class Flow {
        private final Map<String, Long> pending = new ConcurrentHashMap<>();
        private final Set<String> begun = ConcurrentHashMap.newKeySet();
        private final AtomicLong longestNs = new AtomicLong();
        private final AtomicInteger received = new AtomicInteger();

        String sending(String body) {
            if (begun.add(body)) {
                pending.put(body, System.nanoTime());
            }
            return body;
        }

        void received(String body) {
            Long sinceNs = pending.remove(body);
            if (sinceNs != null) {
                longestNs.accumulateAndGet(System.nanoTime() - sinceNs, Math::max);
                received.incrementAndGet();
            }
        }

        /** @return the longest time from a first attempt to the delivery, once all that was begun by now has arrived */
        Duration settle() {
            int before = received.get();
            patiently().until(() -> received.get() > before + 10);
            Set<String> open = Set.copyOf(pending.keySet());
            patiently().until(() -> open.stream().noneMatch(pending::containsKey));
            return Duration.ofNanos(longestNs.getAndSet(0));
        }
    }

    @ParameterizedTest(name = "{0} shards")
    @ValueSource(ints = {1, 3})
    void clientsResumeWithoutWaitingForALeaseOrARouteRefresh(int shards) throws Exception {
        try (var cluster = DocumentedCluster.forked(directory, shards)) {
            List<String> commands = documented("## Start a cluster");
            for (int node = 1; node <= 3; node++) {
                var _ = cluster.start(commands.get(node - 1) + " --set mqtt.port=" + (cluster.port(node) + MQTT_ABOVE));
            }
            cluster.check();
            for (String topic : List.of("own", "web")) {
                patiently()
                        .until(() -> cluster.request(1, "PUT", "/api/v1/topics/" + topic, "{\"partitions\": 4}")
                                        .statusCode()
                                < 300);
            }
            patiently()
                    .until(() -> cluster.request(1, "PUT", "/api/v1/groups/web", "{\"ordered\": true}")
                                    .statusCode()
                            < 300);

            try (TernMQ producer = TernMQ.open("tern://" + cluster.nodes());
                    TernMQ consumer = TernMQ.open("tern://" + cluster.nodes())) {
                Map<String, Flow> flows = new TreeMap<>(Map.of(
                        "TernMQ",
                        own(producer, consumer),
                        "HTTP",
                        http(cluster, shards),
                        "MQTT publish",
                        mqtt(cluster)));
                for (int round = 0; round < Math.max(1, Math.min(SOAK_ROUNDS, 6)); round++) {
                    int leader = round % 3 + 1;
                    cluster.transferTo(leader);
                    flows.values().forEach(Flow::settle);
                    cluster.kill(leader);
                    flows.forEach((name, flow) -> {
                        Duration longest = flow.settle();
                        System.out.println(name + ", " + shards + " shards, leader killed; longest delay: "
                                + longest.toMillis() + " ms");
                        assertThat(longest).as(name).isLessThan(STALL);
                    });
                    cluster.restart(leader).awaitReady();
                }
            } finally {
                ended = true;
                threads.shutdownNow();
            }
        }
    }

    private Flow own(TernMQ producer, TernMQ consumer) {
        var flow = new Flow();
        var _ = consumer.consumer("own")
                .ordered()
                .startAt(StartAt.EARLIEST)
                .on("own", message -> flow.received(message.text()))
                .start();
        repeat((node, sequence) -> producer.send(
                Message.to("own").orderingGroup("key-" + sequence % 16).body(flow.sending("own-" + sequence))));
        return flow;
    }

    private Flow http(DocumentedCluster cluster, int shards) {
        // With several shards the response passes through the first one's leader, and the shard that granted the lease
        // may not fail over.
        String take = "/api/v1/groups/web/take?topic=web&wait=1s&count=32&lease=" + (shards == 1 ? "1m" : "10s");
        var flow = new Flow();
        repeat((node, sequence) -> {
            String body = flow.sending("http-" + sequence + "-end");
            assertThat(cluster.request(node, "POST", "/api/v1/topics/web/messages", body)
                            .statusCode())
                    .isEqualTo(201);
        });
        Queue<String> unacknowledged = new ArrayDeque<>();
        repeat((node, sequence) -> {
            for (; !unacknowledged.isEmpty(); unacknowledged.remove()) {
                assertThat(cluster.request(node, "POST", "/api/v1/leases/" + unacknowledged.peek() + "/acknowledge", "")
                                .statusCode())
                        .isLessThan(500);
            }
            HttpResponse<String> taken = cluster.request(node, "POST", take, "");
            BODY.matcher(taken.body()).results().forEach(body -> flow.received(body.group()));
            LEASE.matcher(taken.body()).results().forEach(lease -> unacknowledged.add(lease.group(1)));
        });
        return flow;
    }

    /** A new connection for each message, which counts as delivered at its PUBACK. */
    private Flow mqtt(DocumentedCluster cluster) {
        var flow = new Flow();
        repeat((node, sequence) -> {
            String body = flow.sending("mqtt-" + sequence);
            String port = Integer.toString(cluster.port(node) + MQTT_ABOVE);
            Process publish = new ProcessBuilder(
                            "mosquitto_pub", "-h", "127.0.0.1", "-p", port, "-q", "1", "-t", "sensors/one", "-m", body)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                assertThat(publish.waitFor(STALL.toSeconds(), TimeUnit.SECONDS) && publish.exitValue() == 0)
                        .isTrue();
            } finally {
                publish.destroyForcibly();
            }
            flow.received(body);
        });
        return flow;
    }

    /** A step that fails is repeated at the next node. */
    private void repeat(Step step) {
        threads.execute(() -> {
            for (int node = 1, sequence = 0; !ended; LockSupport.parkNanos(PAUSE_NS)) {
                try {
                    step.run(node, sequence);
                    sequence++;
                } catch (Exception | AssertionError failed) {
                    node = node % 3 + 1;
                }
            }
        });
    }
}
