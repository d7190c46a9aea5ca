package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Schedule;
import io.ternmq.Schedule.CronForm;
import io.ternmq.Schedules;
import io.ternmq.SendReceipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The API's guarantees for topics with attributes. */
abstract class DeclaredTopicContract extends TopicContract {

    private static final Duration SOON = Duration.ofSeconds(30);

    DeclaredTopicContract() {
        super(4);
    }

    private List<ReceivedMessage> receive(int countMax) {
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            List<Lease> leases = receiver.receive(countMax, SOON);
            leases.forEach(Lease::ack);
            return leases.stream().map(Lease::message).toList();
        }
    }

    /** Receives all messages of the topic; one receive need not cover all partitions. */
    private List<ReceivedMessage> receiveAll() {
        long stored = mq.admin().topic(topic).orElseThrow().messages();
        List<ReceivedMessage> received = new ArrayList<>();
        await().until(() -> received.addAll(receive(4)) && received.size() >= stored);
        return received;
    }

    @Test
    void afterAddingPartitionsOnlyAnUnfinishedKeyWaits() {
        List<String> keys = IntStream.range(0, 12).mapToObj(i -> "k" + i).toList();
        Map<String, Partition> before = new HashMap<>();
        keys.forEach(key -> before.put(key, mq.send(ordered(key, 0)).partition()));
        mq.admin().putTopic(topic, 7);
        String slow = keys.stream()
                .filter(key -> !mq.send(ordered(key, 1)).partition().equals(before.get(key)))
                .toList()
                .get(0);

        Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        try (Receiver receiver = mq.receiver(group, topic).ordered().open()) {
            List<Lease> unfinished = new ArrayList<>();
            await().until(() -> {
                for (Lease lease : receiver.receive(1, Duration.ofMinutes(2), Duration.ofMillis(200))) {
                    note(handled, lease.message());
                    if (lease.message().orderingGroup().orElseThrow().equals(slow)) {
                        unfinished.add(lease);
                    } else {
                        lease.ack();
                    }
                }
                return handled.values().stream().mapToInt(List::size).sum() >= 2 * keys.size() - 1;
            });
            assertThat(handled.remove(slow)).containsExactly(0);
            assertThat(handled.values()).hasSize(keys.size() - 1).containsOnly(List.of(0, 1));
            assertThat(receiver.receive(1, SOON, Duration.ofMillis(200))).isEmpty();

            unfinished.get(0).ack();
            assertThat(receiver.receive(1, SOON, SOON))
                    .extracting(lease -> lease.message().text())
                    .containsExactly("1");
        }
    }

    @Test
    void pipelinedSendsStayInOrderWhileThePartitionCountChanges() {
        int keys = 16;
        int rounds = 60;
        List<Integer> counts = List.of(7, 3, 9);
        List<CompletableFuture<?>> calls = new ArrayList<>();
        CompletableFuture<?> change = CompletableFuture.completedFuture(true);
        for (int round = 0; round < rounds; round++) {
            if (round % 20 == 10) {
                int count = counts.get(round / 20);
                change.join();
                change = CompletableFuture.runAsync(() -> mq.admin().putTopic(topic, count));
            }
            for (int key = 0; key < keys; key++) {
                calls.add(mq.sendAsync(ordered("k" + key, round)));
            }
            if (round % 3 == 0) {
                calls.get(calls.size() - 1).join();
            }
        }
        change.join();
        calls.forEach(CompletableFuture::join);

        Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
        mq.consumer(group)
                .on(topic, message -> note(handled, message))
                .ordered()
                .start();
        await().until(() -> handled.values().stream().mapToInt(List::size).sum() == keys * rounds);
        assertThat(handled.values())
                .containsOnly(IntStream.range(0, rounds).boxed().toList());
    }

    private Message ordered(String key, int number) {
        return Message.to(topic).orderingGroup(key).body(Integer.toString(number));
    }

    private static void note(Map<String, List<Integer>> handled, ReceivedMessage message) {
        handled.computeIfAbsent(message.orderingGroup().orElseThrow(), key -> new CopyOnWriteArrayList<>())
                .add(Integer.valueOf(message.text()));
    }

    @Test
    void theHighestPriorityComesFirst() {
        mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
        mq.send(Message.to(topic).body("none"));
        mq.send(Message.to(topic).priority(1).body("one"));
        mq.send(Message.to(topic).priority(9).body("nine"));

        List<ReceivedMessage> received = new ArrayList<>();
        await().until(() -> received.addAll(receive(3)) && received.size() >= 3); // a receive asks only one shard

        assertThat(received).extracting(ReceivedMessage::text).containsExactly("nine", "one", "none");
        assertThat(received).extracting(ReceivedMessage::priority).containsExactly(9, 1, 0);
    }

    @Test
    void aHigherPriorityOvertakesABacklogThatIsBeingConsumed() {
        mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
        mq.send(Collections.nCopies(20, Message.to(topic).body("low")));
        try (Receiver receiver = mq.receiver(group, topic).open()) {
            for (int round = 0; round < 5; round++) {
                assertThat(receiver.receive(1, SOON).get(0).message().text()).isEqualTo("low");
                mq.send(Message.to(topic).priority(2).body("high"));
                assertThat(receiver.receive(1, SOON).get(0).message().text()).isEqualTo("high");
            }
        }
    }

    @Test
    void aScheduleSendsItsMessageWithItsPriority() {
        mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
        Schedules schedules = mq.admin().schedules();

        schedules.put(Schedule.cron(
                topic,
                CronForm.SPRING,
                "* * * * * *",
                Message.to(topic).priority(2).body("tick")));
        ReceivedMessage first = receive(1).get(0);

        assertThat(schedules.delete(topic).sent()).isPositive();
        assertThat(first.partition().id()).isEqualTo(2);
        assertThat(first.text()).isEqualTo("tick");
        assertThat(first.properties()).containsEntry("SCHEDULE", topic).containsKey("SCHEDULED_FOR");
    }

    @Test
    void aBatchHasOnePriority() {
        mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
        Message message = Message.to(topic).body("x");

        assertThatThrownBy(() -> mq.send(List.of(message, message.priority(1))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("different priorities");
    }

    @Test
    void idsOfTheMaximumLengthAreKeptAndDistinguished() {
        mq.admin().putTopic(topic, 4, Map.of("deduplication.window", "10m"));
        List<String> ids = Stream.of("a", "A", "a")
                .map(end -> "x".repeat(Message.ID_CHARS_MAX - 1) + end)
                .toList();

        assertThat(ids.stream()
                        .map(id -> mq.send(Message.to(topic).id(id).body("x")).id()))
                .isEqualTo(ids);
        assertThat(receiveAll()).extracting(ReceivedMessage::id).containsExactlyInAnyOrder(ids.get(0), ids.get(1));
    }

    @Test
    void aMessageThatIsSentAgainIsStoredOnce() {
        mq.admin().putTopic(topic, 4, Map.of("deduplication.window", "10m"));
        Message message = Message.to(topic).id("order-42");

        SendReceipt first = mq.send(message.body("first"));
        SendReceipt again = mq.send(message.body("again"));
        List<SendReceipt> batch =
                mq.send(List.of(Message.to(topic).id("order-43").body("other"), message.body("once more")));

        assertThat(again).isEqualTo(first);
        assertThat(batch.get(1)).isEqualTo(first);
        assertThat(batch.get(0).id()).isEqualTo("order-43");
        assertThat(receiveAll()).extracting(ReceivedMessage::text).containsExactlyInAnyOrder("first", "other");
    }

    @Test
    void aDelayedMessageIsStoredOnceUnlessItWasTakenBack() {
        mq.admin().putTopic(topic, 4, Map.of("deduplication.window", "10m"));
        Message message = Message.to(topic).id("order-42").delay(Duration.ofHours(1));

        SendReceipt first = mq.send(message);
        SendReceipt again = mq.send(message);

        assertThat(again).isEqualTo(first);
        assertThat(mq.recall(again)).isEqualTo(RecallResult.CANCELLED);
        mq.send(Message.to(topic).id("order-42").body("now"));
        assertThat(receive(1)).extracting(ReceivedMessage::text).containsExactly("now");
    }

    @Test
    void anotherNumberOfPartitionsLeavesTheAttributesAsTheyAre() {
        mq.admin().putTopic(topic, 4, Map.of("message.type", "PRIORITY"));
        mq.admin().putTopic(topic, 5);
        assertThat(mq.send(Message.to(topic).priority(9).body("nine"))
                        .partition()
                        .id())
                .isEqualTo(4);
    }

    @Test
    void anAttributeThatMeansNothingIsRefusedByItsName() {
        assertThatThrownBy(() -> mq.admin().putTopic(topic, 4, Map.of("no.such.attribute", "1")))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("no.such.attribute");
    }
}
