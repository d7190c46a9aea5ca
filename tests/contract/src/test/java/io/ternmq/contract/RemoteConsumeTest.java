package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A queue on a server, over the network. */
class RemoteConsumeTest extends ConsumeContract {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @Test
    void aBacklogOfManyResponsesIsReadOnceAndInOrderAlsoAfterASeek() {
        int count = 20_000;
        mq.admin().putTopic(topic, 1);
        List<String> ids = new ArrayList<>();
        for (int from = 0; from < count; from += 500) {
            mq.send(IntStream.range(from, from + 500)
                            .mapToObj(i -> Message.to(topic).body(i + " ".repeat(100)))
                            .toList())
                    .forEach(receipt -> ids.add(receipt.id()));
        }

        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            assertReads(reader, 0, count / 2, ids);
            reader.seek(reader.partitions().get(0), 777);
            assertReads(reader, 777, count, ids);
            assertThat(reader.read(1, Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void aMemberThatStallsDuringABacklogLeavesItToTheOthers() {
        int count = 10_000;
        mq.admin().putTopic(topic, 1);
        for (int from = 0; from < count; from += 500) {
            mq.send(Collections.nCopies(500, Message.to(topic).body("m")));
        }
        Map<Long, Integer> attempts = new ConcurrentHashMap<>();
        var stalled = new CompletableFuture<Boolean>();
        var resumed = new CountDownLatch(1);
        try {
            mq.consumer(group)
                    .on(topic, message -> {
                        if (message.offset() >= count / 2) {
                            stalled.complete(true);
                            resumed.await();
                        }
                        attempts.put(message.offset(), message.attempt());
                    })
                    .concurrency(4)
                    .start();
            await().atMost(Duration.ofSeconds(60)).until(stalled::isDone);
            try (TernMQ other = queue().instance("till-8").open()) {
                other.consumer(group)
                        .on(topic, message -> attempts.put(message.offset(), message.attempt()))
                        .start();
                await().atMost(Duration.ofSeconds(60)).until(() -> attempts.size() >= count - 64);
            }
        } finally {
            resumed.countDown();
        }
        assertThat(Set.copyOf(attempts.values())).containsExactly(1);
    }

    private static void assertReads(Reader reader, int from, int to, List<String> ids) {
        List<String> read = new ArrayList<>();
        while (read.size() < to - from) {
            List<ReceivedMessage> messages =
                    reader.read(Math.min(500, to - from - read.size()), Duration.ofSeconds(30));
            assertThat(messages).isNotEmpty();
            messages.forEach(message -> read.add(message.text().trim() + " " + message.offset() + " " + message.id()));
        }
        assertThat(read)
                .isEqualTo(IntStream.range(from, to)
                        .mapToObj(i -> i + " " + i + " " + ids.get(i))
                        .toList());
    }

    @Test
    void leaseConsumersAreNotifiedOfMembershipChanges() {
        List<List<String>> told = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .on(topic, message -> {})
                .membership((members, partitions) -> told.add(members))
                .start();
        TernMQ other = queue().instance("till-8").open();
        other.consumer(group).on(topic, message -> {}).start();
        await().atMost(Duration.ofSeconds(40)).until(() -> told.contains(List.of("till-7", "till-8")));
        other.close();
        await().atMost(Duration.ofSeconds(40))
                .until(() -> told.get(told.size() - 1).equals(List.of("till-7")));
    }

    @Test
    void allocatingConsumerStartedAtLatestReceivesEverythingSinceItsFirstStart() {
        List<String> received = new CopyOnWriteArrayList<>();
        try (Subscription member = sharing(received)) {
            mq.send(Message.to(topic).body("m0"));
            await().untilAsserted(() -> assertThat(received).containsExactly("m0"));
            assertThat(member.topics()).containsExactly(topic);
        }
        mq.send(Message.to(topic).body("m1"));
        sharing(received);
        await().untilAsserted(() -> assertThat(received).containsExactly("m0", "m1"));
    }

    private Subscription sharing(List<String> received) {
        return mq.consumer(group)
                .on(topic, message -> received.add(message.text()))
                .allocate(AllocationStrategies.average())
                .startAt(StartAt.LATEST)
                .start();
    }

    @Test
    void retriedDeadLetterReachesAllocatingConsumers() {
        mq.send(Message.to(topic).body("bad"));
        mq.consumer(group)
                .on(topic, message -> {
                    throw new IllegalStateException("always");
                })
                .retry(Retry.every(Duration.ZERO).attempts(1))
                .start();
        List<String> received = new CopyOnWriteArrayList<>();
        List<List<Partition>> assigned = new CopyOnWriteArrayList<>();
        mq.consumer(group + "-fix")
                .on(mq.admin().deadLetterTopic(group), message -> {
                    received.add(message.text());
                    if (received.size() == 1) {
                        throw new IllegalStateException("once");
                    }
                })
                .allocate(AllocationStrategies.average())
                .retry(Retry.every(Duration.ofSeconds(1)))
                .membership((members, partitions) -> assigned.add(partitions))
                .start();
        await().atMost(Duration.ofSeconds(40))
                .untilAsserted(() -> assertThat(received).containsExactly("bad", "bad"));
        assertThat(assigned)
                .isNotEmpty()
                .allSatisfy(partitions -> assertThat(partitions)
                        .allMatch(
                                partition -> partition.topic().equals(mq.admin().deadLetterTopic(group))));
    }

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
