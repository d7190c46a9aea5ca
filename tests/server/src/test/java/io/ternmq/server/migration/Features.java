package io.ternmq.server.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Filter;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.registry.RegistryFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Checks of the features that several of the replaced queues describe. Each uses topics and groups of its own. */
@SuppressWarnings("try") // a subscription works while it is open, without being referenced
final class Features {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private Features() {}

    static ConditionFactory await() {
        return Awaitility.await().atMost(TIMEOUT).pollDelay(Duration.ZERO);
    }

    static TernMQ connect(String address) {
        return PatientClient.at(address)
                .transactions("producers", message -> TransactionChecker.Decision.UNKNOWN)
                .open();
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    /** Consumes in the group until the expected bodies have arrived. */
    static void assertConsumed(TernMQ mq, String topic, String group, List<String> expected) {
        List<String> bodies = new CopyOnWriteArrayList<>();
        try (var _ = mq.consumer(group)
                .on(topic, message -> bodies.add(message.text()))
                .start()) {
            await().untilAsserted(() -> assertThat(bodies).containsExactlyInAnyOrderElementsOf(expected));
        }
    }

    static void eachGroupGetsEachMessageOnce(TernMQ mq) {
        mq.admin().putTopic("shared", 4);
        List<String> billing = new CopyOnWriteArrayList<>();
        try (var unusedFirst = mq.consumer("billing")
                        .on("shared", message -> billing.add(message.text()))
                        .start();
                var unusedSecond = mq.consumer("billing")
                        .on("shared", message -> billing.add(message.text()))
                        .start()) {
            numbers(20).forEach(body -> mq.send(Message.to("shared").body(body)));
            await().untilAsserted(() -> assertThat(billing).containsExactlyInAnyOrderElementsOf(numbers(20)));
            await().until(() -> mq.admin().lag("billing", "shared").messages() == 0);
        }
        assertConsumed(mq, "shared", "shipping", numbers(20));
    }

    static void broadcastReachesEveryMember(TernMQ mq) {
        mq.admin().putTopic("news", 2);
        mq.send(Message.to("news").body("extra"));
        List<String> bodies = new CopyOnWriteArrayList<>();
        var member = mq.consumer("caches")
                .broadcast()
                .startAt(StartAt.EARLIEST)
                .on("news", message -> bodies.add(message.text()));
        var other = mq.consumer("caches")
                .broadcast()
                .startAt(StartAt.EARLIEST)
                .on("news", message -> bodies.add(message.text()));
        try (var unusedFirst = member.start();
                var unusedSecond = other.start()) {
            await().untilAsserted(() -> assertThat(bodies).containsExactly("extra", "extra"));
        }
    }

    static void messagesOfOneKeyStayInOrder(TernMQ mq, int partitions) {
        String topic = "ordered" + partitions;
        mq.admin().putTopic(topic, partitions);
        List<String> keys = List.of("a", "b", "c");
        numbers(10)
                .forEach(body -> keys.forEach(
                        key -> mq.send(Message.to(topic).orderingGroup(key).body(body))));
        Map<String, List<String>> byKey = new ConcurrentHashMap<>();
        try (var _ = mq.consumer("of-" + topic)
                .ordered()
                .concurrency(4)
                .on(
                        topic,
                        message -> byKey.computeIfAbsent(
                                        message.orderingGroup().orElseThrow(), key -> new CopyOnWriteArrayList<>())
                                .add(message.text()))
                .start()) {
            await().untilAsserted(() -> assertThat(byKey)
                    .hasSize(3)
                    .allSatisfy((key, bodies) -> assertThat(bodies).isEqualTo(numbers(10))));
        }
    }

    static void delayedMessagesWaitFromASecondToAYear(TernMQ mq) {
        mq.admin().putTopic("reminders", 1);
        Instant due = Instant.now().plusSeconds(1);
        mq.send(Message.to("reminders").body("next year").delay(Duration.ofDays(366)));
        mq.send(Message.to("reminders").body("soon").deliverAt(due));
        Map<String, Instant> arrivals = new ConcurrentHashMap<>();
        try (var _ = mq.consumer("reminder")
                .on("reminders", message -> arrivals.put(message.text(), Instant.now()))
                .start()) {
            await().untilAsserted(() -> assertThat(arrivals).containsOnlyKeys("soon"));
        }
        assertThat(arrivals.get("soon").toEpochMilli()).isGreaterThanOrEqualTo(due.toEpochMilli());
        assertThat(mq.admin().delayed("reminders").next(10))
                .extracting(entry -> entry.message().text())
                .containsExactly("next year");
    }

    static void failuresAreRetriedAndThenDeadLettered(TernMQ mq, int attempts) {
        mq.send(Message.to("poison").body("bad"));
        List<Integer> seen = new CopyOnWriteArrayList<>();
        try (var _ = mq.consumer("picky")
                .retry(Retry.every(Duration.ofMillis(100)).attempts(attempts))
                .on("poison", message -> {
                    seen.add(message.attempt());
                    throw new IllegalStateException("cannot handle it");
                })
                .start()) {
            await().ignoreExceptions()
                    .until(() -> mq.admin().deadLetters("picky").unresolved() == 1);
        }
        assertThat(seen).isEqualTo(IntStream.rangeClosed(1, attempts).boxed().toList());
        assertThat(mq.admin().deadLetters("picky").browse(MessageSelection.ALL))
                .extracting(dead -> dead.message().text())
                .containsExactly("bad");
    }

    static void filtersSelectByTagAndProperty(TernMQ mq) {
        mq.send(Message.to("mixed").tag("paid").property("region", "south").body("by tag"));
        mq.send(Message.to("mixed").tag("open").property("region", "north").body("by property"));
        mq.send(Message.to("mixed").tag("open").body("neither"));
        Map.of("by tag", Filter.tags("paid"), "by property", Filter.sql("region = 'north'"))
                .forEach((expected, filter) -> {
                    List<String> bodies = new CopyOnWriteArrayList<>();
                    String group = expected.replace(' ', '-');
                    try (var _ = mq.consumer(group)
                            .on("mixed", filter, message -> bodies.add(message.text()))
                            .start()) {
                        await().untilAsserted(() -> {
                            assertThat(bodies).containsExactly(expected);
                            assertThat(mq.admin().lag(group, "mixed").messages())
                                    .isZero();
                        });
                    }
                });
    }

    static void onlyCommittedTransactionsAreVisible(TernMQ mq) {
        mq.admin().putTopic("payments", 1);
        try (Transaction cancelled = mq.prepare(Message.to("payments").body("rolled back"));
                Transaction paid = mq.prepare(Message.to("payments").body("committed"))) {
            assertThat(stored(mq, "payments")).isEmpty();
            cancelled.rollback();
            paid.commit();
            assertThatThrownBy(cancelled::commit).isInstanceOf(RuntimeException.class);
        }
        assertConsumed(mq, "payments", "ledger", List.of("committed"));
    }

    static void clientsFindTheServerInARegistry(RegistryFixture.Kind kind, Path folder) throws Exception {
        try (RegistryFixture registry = kind.start(folder, null);
                var _ = ServerFixture.start(folder.resolve("data"), "registry.address=" + registry.address("mq"));
                TernMQ mq = connect("tern+" + registry.address("mq"))) {
            mq.producer().timeout(TIMEOUT).open().send(Message.to("found").body("discovered"));
            assertConsumed(mq, "found", "finders", List.of("discovered"));
        }
    }

    static List<String> stored(TernMQ mq, String topic) {
        return mq.admin()
                .messages(topic)
                .browse(MessageSelection.ALL)
                .map(ReceivedMessage::text)
                .toList();
    }
}
