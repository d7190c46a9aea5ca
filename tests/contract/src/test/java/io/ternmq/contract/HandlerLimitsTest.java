package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.ConsumerBuilder;
import io.ternmq.DeadLetter;
import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HandlerLimitsTest {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @Test
    void aHandlerThatTimesOutIsInterruptedAndItsAttemptFails() {
        try (TernMQ mq = PatientSends.of(TernMQ.open("mem:"))) {
            String id = mq.send(Message.to("jobs").body("slow")).id();
            mq.consumer("workers")
                    .on("jobs", job -> {
                        while (!Thread.currentThread().isInterrupted()) {
                            LockSupport.park();
                        }
                    })
                    .handlerTimeout(Duration.ofMillis(50))
                    .retry(Retry.every(Duration.ZERO).attempts(2))
                    .start();

            DeadLetter dead = await().until(
                            () -> mq.admin().deadLetters("workers").find(id), Optional::isPresent)
                    .orElseThrow();
            assertThat(dead.failure().orElseThrow()).contains("took longer than PT0.05S");
        }
    }

    @Tag("soak")
    @Test
    void aHandlerThatIgnoresTheInterruptLosesItsMessageAndThoseBehindIt() {
        var hang = new Semaphore(0);
        try (TernMQ mq = PatientSends.of(TernMQ.open("mem:"))) {
            mq.send(List.of(Message.to("jobs").body("a"), Message.to("jobs").body("b")));
            mq.consumer("workers")
                    .on("jobs", job -> hang.acquireUninterruptibly())
                    .concurrency(1)
                    .invisible(Duration.ofSeconds(10))
                    .handlerTimeout(Duration.ofMillis(50))
                    .closeTimeout(Duration.ZERO)
                    .start();
            await().until(hang::hasQueuedThreads);

            Set<String> handled = ConcurrentHashMap.newKeySet();
            mq.consumer("workers").on("jobs", job -> handled.add(job.text())).start();
            await().until(() -> handled.size() == 2);
        } finally {
            hang.release(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aBatchCanHaveHundredsOfMessages(boolean isRemote, boolean isBroadcast) {
        try (TernMQ mq = PatientSends.of((isRemote ? SERVER.queue() : TernMQ.at("mem:")).open())) {
            String topic = "large-" + isBroadcast;
            mq.send(Collections.nCopies(3_000, Message.to(topic).body("m")));
            List<Integer> sizes = new CopyOnWriteArrayList<>();
            ConsumerBuilder consumer = mq.consumer(topic)
                    .startAt(StartAt.EARLIEST)
                    .onBatch(topic, Filter.all(), 1_000, batch -> sizes.add(batch.size()));
            (isBroadcast ? consumer.broadcast() : consumer).start();

            await().until(() -> sizes.stream().mapToInt(Integer::intValue).sum() >= 3_000);
            assertThat(Collections.max(sizes)).isBetween(100, 1_000);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void anEmbeddedQueueFillsTheLargestBatchFromABacklog(int partitions) {
        try (TernMQ mq = TernMQ.open("mem:")) {
            assertFullBatches(mq, partitions);
        }
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"MYSQL, 1", "MYSQL, 8", "POSTGRESQL, 1"})
    void aDatabaseQueueFillsTheLargestBatchFromABacklog(DatabaseKind kind, int partitions) {
        try (TernMQ mq = PatientSends.of(TernMQ.at(DatabaseServer.shared(kind).url())
                .set("prefix", "full_")
                .open())) {
            assertFullBatches(mq, partitions);
        }
    }

    private static void assertFullBatches(TernMQ mq, int partitions) {
        String topic = "full-" + partitions;
        mq.admin().putTopic(topic, partitions);
        for (int i = 0; i < 64; i++) {
            mq.send(Collections.nCopies(125, Message.to(topic).key("k" + i).body("m")));
        }
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        mq.consumer(topic)
                .startAt(StartAt.EARLIEST)
                .onBatch(topic, Filter.all(), 1_000, batch -> sizes.add(batch.size()))
                .start();

        await().atMost(Duration.ofMinutes(1))
                .until(() -> sizes.stream().mapToInt(Integer::intValue).sum() >= 8_000);
        assertThat(sizes).contains(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHandlerThatReadsByOffsetGetsNoExpiredMessage(boolean isBroadcast) {
        try (TernMQ mq = PatientSends.of(SERVER.queue().open())) {
            String topic = "expiring-" + isBroadcast;
            Message stale = Message.to(topic).body("stale").expireAt(Instant.EPOCH);
            mq.send(List.of(
                    stale, Message.to(topic).body("a"), stale, Message.to(topic).body("b")));
            List<String> handled = new CopyOnWriteArrayList<>();
            ConsumerBuilder consumer = mq.consumer(topic)
                    .startAt(StartAt.EARLIEST)
                    .onBatch(topic, Filter.all(), 10, batch -> batch.forEach(each -> handled.add(each.text())));
            (isBroadcast ? consumer.broadcast() : consumer.allocate(AllocationStrategies.average())).start();

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(handled).containsExactly("a", "b");
                assertThat(mq.admin().deadLetters(topic).browse(MessageSelection.ALL))
                        .hasSize(isBroadcast ? 0 : 2)
                        .allMatch(dead -> dead.failure().orElseThrow().contains("the message expired"));
            });
        }
    }
}
