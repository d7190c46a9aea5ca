package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Admin;
import io.ternmq.DelayedQueue;
import io.ternmq.JobResult;
import io.ternmq.KeyedJob;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.SendReceipt;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keyed jobs. Most are due in an hour, so the model knows the exact result of each call. In a race, the results decide
 * which messages are owed. In the end, the topic holds exactly the owed messages. With an odd seed, the topic has a
 * deduplication window, and a message's id is taken while it is pending or owed.
 */
final class JobProgram extends Program {
    enum Operation {
        REPLACE,
        SKIP,
        CANCEL,
        SEND_AGAIN,
        CANCEL_AND_SEND_AGAIN,
        PIPELINE,
        TRANSACTION,
        LONGEST_WAIT,
        RACE_WITH_DELIVERY,
        RACE_OF_SENDERS,
        ADMINISTER,
        RESIZE,
        RESTART
    }

    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<String> KEYS = List.of("a", "doc 42", "订单/7?");

    private final String topic = name("jobs");

    /** The body of each key's pending job. */
    private final Map<String, String> pending = new HashMap<>();

    private final List<String> owed = new ArrayList<>();

    /** The messages that were sent with each key. */
    private final Map<String, List<Message>> history = new HashMap<>();

    private final Map<String, String> attributes;
    private Target.Instance instance = target.open();
    private int count;
    private int total = 9;

    JobProgram(Target target, long seed) {
        super(target, seed);
        attributes = seed % 2 == 0 ? Map.of() : Map.of("deduplication.window", "1d");
        // The topic begins in some of the shards, and a resize extends it to the others.
        instance.mq.admin().putTopicWithTotal(topic, 1 + random.nextInt(3), attributes);
    }

    static List<Step> generate(long seed, int count) {
        return generate(
                new SplittableRandom(~seed),
                count,
                List.of(
                        Operation.REPLACE,
                        Operation.REPLACE,
                        Operation.SKIP,
                        Operation.CANCEL,
                        Operation.SEND_AGAIN,
                        Operation.CANCEL_AND_SEND_AGAIN),
                EnumSet.allOf(Operation.class));
    }

    @Override
    void run(Enum<?> operation) throws SQLException {
        String key = pick(KEYS);
        switch ((Operation) operation) {
            case REPLACE, SKIP, CANCEL, SEND_AGAIN -> change(producer(), (Operation) operation, key, pending, false);
            case CANCEL_AND_SEND_AGAIN -> cancelAndSendAgain(key);
            case PIPELINE -> pipeline(key);
            case TRANSACTION -> transaction(key);
            case LONGEST_WAIT -> endLongestWait(key);
            case RACE_WITH_DELIVERY -> raceWithDelivery("race" + count++);
            case RACE_OF_SENDERS -> raceOfSenders(key);
            case ADMINISTER -> administer(key);
            case RESIZE -> resize();
            case RESTART -> restart();
        }
    }

    @Override
    String finish() {
        awaitPending();
        KEYS.forEach(this::endLongestWait);
        awaitPending();
        eventually(() -> assertThat(instance.mq
                        .admin()
                        .messages(topic)
                        .browse(MessageSelection.ALL)
                        .map(ReceivedMessage::text))
                .containsExactlyInAnyOrderElementsOf(owed));
        deleteAll(instance.mq.admin());
        return owed.size() + " of " + count + " jobs delivered";
    }

    private Producer producer() {
        return instance.mq.producer().timeout(PATIENCE).open();
    }

    /** A message's own key selects another partition than its job key, and so perhaps another shard. */
    private Message next() {
        Message message = renewed(Message.to(topic).delay(HOUR));
        return random.nextBoolean() ? message : message.orderingGroup("group" + random.nextInt(9));
    }

    private Message renewed(Message message) {
        String name = "m" + count++;
        return message.id(name).body(name);
    }

    /** Returns one of the key's last messages, or a new one. */
    private Message earlier(String key) {
        List<Message> sent = history.getOrDefault(key, List.of());
        return sent.isEmpty() ? next().replacing(key) : pick(sent.subList(Math.max(0, sent.size() - 3), sent.size()));
    }

    private static JobResult result(SendReceipt receipt) {
        return receipt.jobResult().orElseThrow();
    }

    private JobResult expected(Message message, Map<String, String> jobs) {
        KeyedJob job = message.job().orElseThrow();
        if (job.atMost().isEmpty() || !attributes.isEmpty()) { // otherwise it would fire again, at once
            history.computeIfAbsent(job.key(), key -> new ArrayList<>()).add(message);
        }
        String body = (String) message.body();
        boolean isDuplicate = !attributes.isEmpty() && (jobs.containsValue(body) || owed.contains(body));
        if (isDuplicate || (!job.replaces() && jobs.containsKey(job.key()))) {
            return JobResult.SKIPPED;
        }
        return jobs.put(job.key(), body) == null ? JobResult.ADDED : JobResult.REPLACED;
    }

    private void change(
            Producer producer, Operation operation, String key, Map<String, String> jobs, boolean isDeferred) {
        JobResult actual;
        JobResult expected;
        if (operation == Operation.CANCEL) {
            actual = producer.cancel(topic, key);
            expected = jobs.remove(key) == null ? JobResult.NOT_PENDING : JobResult.CANCELLED;
        } else {
            Message message = switch (operation) {
                case SKIP -> next().unlessPending(key);
                case SEND_AGAIN -> earlier(key);
                default -> next().replacing(key);
            };
            actual = result(producer.send(message));
            expected = expected(message, jobs);
        }
        assertThat(actual).as("%s of %s", operation, key).isEqualTo(isDeferred ? JobResult.DEFERRED : expected);
    }

    private void pipeline(String key) {
        Producer producer = producer();
        Message template = next().replacing(key);
        List<Message> messages =
                Stream.generate(() -> renewed(template)).limit(10).toList();
        assertThat(messages.stream().map(producer::sendAsync).toList())
                .map(sent -> result(sent.join()))
                .isEqualTo(messages.stream()
                        .map(message -> expected(message, pending))
                        .toList());
    }

    /** Goes through the outbox, if there is one. */
    private void cancelAndSendAgain(String key) throws SQLException {
        history.remove(key);
        List<Operation> operations = List.of(Operation.REPLACE, Operation.CANCEL, Operation.SEND_AGAIN);
        if (target.hasDatabase()) {
            transaction(key, operations, true);
        } else {
            operations.forEach(operation -> change(producer(), operation, key, pending, false));
        }
        awaitPending();
    }

    private void transaction(String key) throws SQLException {
        if (target.hasDatabase()) {
            List<Operation> all = List.of(Operation.REPLACE, Operation.SKIP, Operation.CANCEL, Operation.SEND_AGAIN);
            List<Operation> operations = Stream.generate(() -> pick(all))
                    .limit(1 + random.nextInt(4))
                    .toList();
            transaction(key, operations, random.nextInt(3) > 0);
        }
    }

    private void transaction(String key, List<Operation> operations, boolean commits) throws SQLException {
        boolean isDeferred = target.setup == Target.Setup.OUTBOX;
        Map<String, String> jobs = commits ? pending : new HashMap<>(pending);
        try (Connection connection = target.connect()) {
            for (Operation operation : operations) {
                change(instance.mq.joining(connection), operation, key, jobs, isDeferred);
            }
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
        if (isDeferred) {
            eventually(() -> assertThat(
                            instance.mq.admin().outboxLag().orElseThrow().messages())
                    .isZero());
        }
    }

    private void endLongestWait(String key) {
        Message message = next().replacing(key).atMost(Duration.ofMillis(1));
        assertThat(result(producer().send(message))).isEqualTo(expected(message, pending));
        owed.add(Objects.requireNonNull(pending.remove(key)));
        awaitPending();
    }

    private void raceWithDelivery(String key) {
        Producer producer = producer();
        String last = "";
        long callMs = 0;
        for (int i = 0; i < 20; i++) {
            // The delay follows the time of a call, so that either side can win on any machine.
            Message message = next().delay(Duration.ofMillis(1 + callMs * random.nextInt(9) / 4));
            long startNanos = System.nanoTime();
            JobResult result = switch (random.nextInt(4)) {
                case 0 -> producer.cancel(topic, key);
                case 1 -> result(producer.send(message.unlessPending(key)));
                default -> result(producer.send(message.replacing(key)));
            };
            callMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (result != JobResult.ADDED && result != JobResult.NOT_PENDING) {
                assertThat(last).as("the pending job for %s", result).isNotEmpty();
            }
            if (result == JobResult.REPLACED || result == JobResult.CANCELLED) {
                owed.remove(last);
            }
            if (result == JobResult.ADDED || result == JobResult.REPLACED) {
                last = (String) message.body();
                owed.add(last);
            } else if (result != JobResult.SKIPPED) {
                last = "";
            }
        }
    }

    private void raceOfSenders(String key) {
        change(producer(), Operation.CANCEL, key, pending, false);
        Target.Instance other = target.has(EngineFeature.SHARING) ? target.open() : instance;
        List<Producer> producers =
                List.of(producer(), other.mq.producer().timeout(PATIENCE).open());
        change(producers.get(1), Operation.CANCEL, key, pending, false);
        Map<String, CompletableFuture<SendReceipt>> sends = new HashMap<>();
        for (int i = 0; i < 6; i++) {
            Message message = next().unlessPending(key);
            sends.put((String) message.body(), producers.get(i % 2).sendAsync(message));
        }
        sends.values().removeIf(sent -> result(sent.join()) == JobResult.SKIPPED);
        assertThat(sends).as("added").hasSize(1);
        pending.put(key, sends.keySet().iterator().next());
        if (other != instance) {
            other.close();
        }
    }

    private void administer(String key) {
        DelayedQueue delayed = instance.mq.admin().delayed(topic);
        for (DelayedQueue.Entry entry : delayed.next(1_000)) {
            if (entry.message().text().equals(pending.get(key))) {
                switch (random.nextInt(3)) {
                    case 0 ->
                        assertThat(delayed.move(entry, entry.deliverAt().plus(HOUR)))
                                .isTrue();
                    case 1 -> {
                        assertThat(delayed.move(entry, Instant.EPOCH)).isTrue();
                        owed.add(Objects.requireNonNull(pending.remove(key)));
                    }
                    default -> {
                        assertThat(delayed.cancel(entry)).isTrue();
                        pending.remove(key);
                    }
                }
            }
        }
        awaitPending();
    }

    private void resize() {
        Admin admin = instance.mq.admin();
        if (random.nextBoolean()) {
            admin.putTopic(topic, 1 + random.nextInt(3));
        } else {
            total += 2;
            admin.putTopicWithTotal(topic, total, attributes);
        }
    }

    private void restart() {
        if (target.setup == Target.Setup.FILE && random.nextBoolean()) {
            instance.crash();
            instance = target.open();
        } else if (target.isDurable()) {
            instance.close();
            instance = target.open();
        }
    }

    private void awaitPending() {
        eventually(() -> assertThat(instance.mq.admin().delayed(topic).next(1_000))
                .map(entry -> entry.message().text())
                .containsExactlyInAnyOrderElementsOf(pending.values()));
    }
}
