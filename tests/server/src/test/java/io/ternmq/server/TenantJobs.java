package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.admin.problem.ProblemKind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/** Sends and handles the jobs of a group that is fair by tenant, and measures how many of a tenant run at once. */
final class TenantJobs {
    static final String GROUP = "render";
    static final String TOPIC = "jobs";

    final Queue<ReceivedMessage> handled = new ConcurrentLinkedQueue<>();
    final Map<String, Integer> peaks = new ConcurrentHashMap<>();
    private final Map<String, Integer> running = new ConcurrentHashMap<>();

    static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(90));
    }

    static void limit(TernMQ mq, int concurrency) {
        mq.admin().configureGroup(GROUP, group -> group.fairBy("tenant").concurrencyPerKey(concurrency));
    }

    static Message job(String topic, String tenant) {
        return Message.to(topic).withProperties(Map.of("tenant", tenant)).body("job");
    }

    /** The ordering keys only spread the jobs over all partitions. */
    static void send(TernMQ mq, String topic, String tenant, int count) {
        IntStream.range(0, count)
                .mapToObj(i -> mq.sendAsync(job(topic, tenant).orderingGroup(tenant + i)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    static Lease hold(Receiver receiver, Duration lease) {
        return patiently()
                .until(() -> receiver.receive(1, lease, Duration.ofSeconds(1)), leases -> !leases.isEmpty())
                .get(0);
    }

    static List<String> stalls(TernMQ mq) {
        return mq.admin().problems().stream()
                .filter(problem -> problem.kind().equals(ProblemKind.PERMITS_STALLED.code()))
                .map(Health.Problem::detail)
                .toList();
    }

    void consume(TernMQ mq, String topic) {
        mq.consumer(GROUP)
                .concurrency(6)
                .invisible(Duration.ofSeconds(10))
                .on(topic, this::handle)
                .start();
    }

    private void handle(ReceivedMessage message) {
        String tenant = tenantOf(message);
        peaks.merge(tenant, running.merge(tenant, 1, Integer::sum), Math::max);
        new CompletableFuture<>()
                .completeOnTimeout("the work", 15, TimeUnit.MILLISECONDS)
                .join();
        running.merge(tenant, -1, Integer::sum);
        handled.add(message);
    }

    private static String tenantOf(ReceivedMessage message) {
        return message.property("tenant").orElseThrow();
    }

    long count(String tenant) {
        return handled.stream()
                .filter(message -> tenantOf(message).equals(tenant))
                .map(ReceivedMessage::id)
                .distinct()
                .count();
    }

    void awaitCount(String tenant, int count) {
        patiently().untilAsserted(() -> assertThat(count(tenant)).as(tenant).isGreaterThanOrEqualTo(count));
    }

    /** Shows that a tenant gets nothing while all partitions deliver the jobs of a new one. */
    void assertWaits(TernMQ mq, String topic, String tenant) {
        String other = "other-" + handled.size();
        send(mq, topic, other, 24);
        awaitCount(other, 24);
        assertThat(count(tenant)).as(tenant).isZero();
    }
}
