package io.ternmq.contract;

import static io.ternmq.JobResult.ADDED;
import static io.ternmq.JobResult.CANCELLED;
import static io.ternmq.JobResult.NOT_PENDING;
import static io.ternmq.JobResult.REPLACED;
import static io.ternmq.JobResult.SKIPPED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.DelayedQueue;
import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ReservedSend;
import io.ternmq.Retry;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.contract.FaultySends.Fault;
import io.ternmq.contract.Target.Setup;
import io.ternmq.engine.Engine;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.runtime.EngineMQ;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What keyed jobs and cancellations promise on every engine, beyond the model test's sequences. */
@Tag("slow")
class KeyedJobsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Map<String, String> WINDOW = Map.of("deduplication.window", "1h");
    private static final AtomicInteger TOPICS = new AtomicInteger();

    @RegisterExtension
    static final RemoteServer SERVER = RemoteServer.withShards(3);

    private static final Map<Setup, TernMQ> QUEUES = new EnumMap<>(Setup.class);

    private final String topic = "jobs" + TOPICS.incrementAndGet();
    private final Message later = Message.to(topic).delay(HOUR);

    static Stream<Setup> engines() {
        return Stream.concat(Stream.of(Setup.MEMORY, Setup.SHARDED), databases());
    }

    static Stream<Setup> databases() {
        return Stream.of(Setup.POSTGRESQL, Setup.MARIADB, Setup.MYSQL);
    }

    private static String url(Setup database) {
        return DatabaseServer.shared(DatabaseKind.valueOf(database.name())).defaultUrl();
    }

    private static TernMQ queue(Setup setup) {
        return QUEUES.computeIfAbsent(setup, first -> switch (setup) {
            case MEMORY -> TernMQ.open("mem:");
            case SHARDED -> SERVER.queue().open();
            default -> TernMQ.at(url(setup)).set("prefix", "jobs_").open();
        });
    }

    @AfterAll
    static void close() {
        QUEUES.values().forEach(TernMQ::close);
    }

    private static JobResult send(Producer producer, Message job) {
        return producer.send(job).jobResult().orElseThrow();
    }

    private List<String> pending(TernMQ mq) {
        return mq.admin().delayed(topic).next(100).stream()
                .map(entry -> entry.message().text())
                .toList();
    }

    @Test
    void theLongestWaitAlsoShortensTheTimeUntilAJobExpires() {
        TernMQ mq = queue(Setup.MEMORY);
        mq.send(later.replacing("doc").atMost(Duration.ofMillis(1)).expireAfter(Duration.ofMinutes(10)));

        try (Receiver receiver = mq.receiver("g" + topic, topic).open()) {
            var job = await().until(() -> receiver.receive(1, Duration.ofMinutes(1)), leases -> !leases.isEmpty())
                    .get(0)
                    .message();
            assertThat(job.expiresAt().orElseThrow()).isBefore(job.storedAt().plus(Duration.ofMinutes(11)));
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aRunningJobHasOnePendingSuccessor(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        Message job = later.replacing("doc 42").tag("draft").property("region", "eu");
        String large = "x".repeat(100_000);
        String id = mq.send(job.body(large).deliverAt(Instant.EPOCH)).id();
        try (Receiver receiver = mq.receiver("g" + topic, topic).open()) {
            ReceivedMessage running =
                    receiver.receive(1, HOUR, Waits.PATIENCE).get(0).message();

            assertThat(running.id()).isEqualTo(id);
            assertThat(running.text()).isEqualTo(large);
            assertThat(running.keys()).containsExactly("doc 42");
            assertThat(running.tag()).contains("draft");
            assertThat(running.properties()).isEqualTo(Map.of("region", "eu"));
            assertThat(mq.cancel(topic, "doc 42")).isEqualTo(NOT_PENDING);
            assertThat(send(mq, job.unlessPending("doc 42").body("2"))).isEqualTo(ADDED);
            assertThat(send(mq, job.body("3"))).isEqualTo(REPLACED);
            assertThat(send(mq, job.unlessPending("doc 42").body("4"))).isEqualTo(SKIPPED);
            assertThat(pending(mq)).containsExactly("3");
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aFailingJobBlocksOnlyItsOwnKey(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1);
        String group = "g" + topic;
        Message due = later.deliverAt(Instant.EPOCH);
        List<String> started = new CopyOnWriteArrayList<>();
        var subscription = mq.consumer(group)
                .ordered()
                .retry(Retry.every(HOUR))
                .on(topic, job -> {
                    started.add(job.text() + job.orderingGroup().orElse(""));
                    assertThat(job.text()).doesNotStartWith("broken");
                })
                .start();
        try (subscription) {
            mq.send(later.replacing("doc 0").body("broken"));
            var delayed = mq.admin().delayed(topic);
            assertThat(delayed.move(delayed.next(1).get(0), Instant.EPOCH)).isTrue();
            await().until(() -> !started.isEmpty());
            mq.send(due.replacing("doc 0").body("successor"));
            mq.send(due.replacing("other").key("doc 0").body("same message key"));
            List<String> others =
                    IntStream.range(1, 20).mapToObj(i -> "doc " + i).toList();
            others.forEach(key -> mq.send(due.replacing(key).body(key)));

            await().untilAsserted(() -> assertThat(started).containsAll(others));
            await().untilAsserted(() -> assertThat(mq.admin().blockedKeys(group))
                    .singleElement()
                    .matches(key -> key.orderingGroup().equals("doc 0") && key.waiting() == 2));
            assertThat(started).hasSize(others.size() + 1);
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aJobArrivesInThePartitionOfItsMessageKey(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 2);
        Partition expected = mq.send(Message.to(topic).key("customer")).partition();
        for (int i = 0; i < 9; i++) {
            mq.send(later.key("customer").replacing("job" + i).delay(Duration.ofMillis(1)));
        }
        Waits.eventually(() -> assertThat(mq.admin().messages(topic).browse(MessageSelection.ALL))
                .map(ReceivedMessage::partition)
                .hasSize(10)
                .containsOnly(expected));
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "POSTGRESQL", "MARIADB", "MYSQL"})
    void aRetryGetsTheFirstResultAndUndoesNothing(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        Engine engine = EngineMQ.engineOf(queue(setup));
        Partition partition = engine.writable(topic).join().get(0);
        OutgoingMessage first = new OutgoingMessage("first", later, new byte[0])
                .asJob(new JobRequest(JobRequest.Action.REPLACE, "doc", 0, "1"));
        OutgoingMessage cancel =
                OutgoingMessage.cancellation(topic, new JobRequest(JobRequest.Action.CANCEL, "doc", 0, "2"));

        for (JobResult ofNewer : List.of(ADDED, SKIPPED)) {
            assertThat(engine.send(partition, first).join().jobResult()).contains(ADDED);
            assertThat(engine.send(partition, cancel).join().jobResult()).contains(CANCELLED);
            assertThat(send(mq, later.unlessPending("doc").body("newer"))).isEqualTo(ofNewer);
        }
        assertThat(pending(mq)).containsExactly("newer");
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "POSTGRESQL", "MARIADB", "MYSQL"})
    void noAttemptOfACancelledSendBringsItBack(Setup setup) {
        Fault lost = Fault.LOST_RESPONSE;
        Fault late = Fault.LATE_REQUEST;
        try (var faulty = new FaultySends(queue(setup))) {
            TernMQ mq = faulty.mq;
            Message reminder = later.id("same").body("reminder");
            for (Map<String, String> attributes : List.of(Map.<String, String>of(), WINDOW)) {
                mq.admin().putTopic(topic, 6, attributes);
                for (List<Fault> faults : List.of(
                        List.of(lost), List.of(late), List.of(late, lost), List.of(lost, late), List.of(late, late))) {
                    faulty.inject(faults);
                    SendReceipt receipt = mq.send(reminder);
                    assertThat(pending(mq))
                            .as("sent with %s %s", faults, attributes)
                            .hasSize(1);

                    assertThat(mq.recall(receipt)).isEqualTo(RecallResult.CANCELLED);
                    faulty.deliverLate();
                    assertThat(pending(mq))
                            .as("cancelled with %s %s", faults, attributes)
                            .isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "POSTGRESQL", "MARIADB", "MYSQL"})
    void aRecallBetweenTwoAttemptsIsFinal(Setup setup) {
        try (var faulty = new FaultySends(queue(setup))) {
            faulty.mq.admin().putTopic(topic, 6, WINDOW);
            ReservedSend reserved = faulty.mq.reserve(later.body("reminder"));
            var recalled = new CompletableFuture<RecallResult>();
            faulty.whenLost = () -> recalled.complete(faulty.mq.recall(reserved.receipt()));
            faulty.inject(List.of(Fault.LOST_RESPONSE));

            reserved.send();

            assertThat(recalled).isCompletedWithValue(RecallResult.CANCELLED);
            assertThat(pending(faulty.mq)).isEmpty();
            reserved.send();
            assertThat(pending(faulty.mq)).hasSize(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "POSTGRESQL", "MARIADB", "MYSQL"})
    void aCallThatWasGivenUpDoesNotUndoTheCallsAfterIt(Setup setup) {
        try (var faulty = new FaultySends(queue(setup))) {
            TernMQ mq = faulty.mq;
            mq.admin().putTopic(topic, 6, WINDOW);
            Producer once = mq.producer().attempts(1).timeout(Waits.PATIENCE).open();
            Message job = later.replacing("doc 1").body("job");
            Message reminder = later.id("an,id=with,signs").body("reminder");

            faulty.inject(List.of(Fault.LATE_REQUEST, Fault.LATE_REQUEST));
            assertThatThrownBy(() -> once.send(job)).isInstanceOf(OutcomeUnknownException.class);
            assertThatThrownBy(() -> once.send(reminder)).isInstanceOf(OutcomeUnknownException.class);
            assertThat(send(mq, job)).isEqualTo(ADDED);
            assertThat(mq.cancel(topic, "doc 1")).isEqualTo(CANCELLED);
            assertThat(mq.recall(mq.send(reminder))).isEqualTo(RecallResult.CANCELLED);
            faulty.deliverLate();
            assertThat(pending(mq)).isEmpty();

            faulty.inject(List.of(Fault.LATE_REQUEST));
            assertThatThrownBy(() -> once.cancel(topic, "doc 1")).isInstanceOf(OutcomeUnknownException.class);
            assertThat(send(mq, job)).isEqualTo(ADDED);
            faulty.deliverLate();
            assertThat(pending(mq)).containsExactly("job");
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void onlyADeduplicationWindowComparesMessageIds(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1, WINDOW);
        Message job = later.id("same").replacing("doc");

        assertThat(List.of("1", "2")).map(body -> send(mq, job.body(body))).containsExactly(ADDED, SKIPPED);
        assertThat(pending(mq)).containsExactly("1");
        assertThat(List.of("1", "2"))
                .map(body -> send(mq, job.toTopic(topic + "plain").body(body)))
                .containsExactly(ADDED, REPLACED);
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aJobThatEndsWithoutFiringFreesItsId(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1, WINDOW);
        DelayedQueue delayed = mq.admin().delayed(topic);
        Message job = later.id("same").body("same").unlessPending("doc");
        Runnable cancel = () -> assertThat(mq.cancel(topic, "doc")).isEqualTo(CANCELLED);
        List<Runnable> endings = List.of(
                cancel,
                () -> delayed.cancel(delayed.next(1).get(0)),
                () -> {
                    delayed.move(delayed.next(1).get(0), Instant.now().plus(HOUR.multipliedBy(2)));
                    cancel.run();
                },
                () -> {
                    assertThat(send(mq, later.replacing("doc"))).isEqualTo(REPLACED);
                    assertThat(send(mq, job)).isEqualTo(SKIPPED);
                    cancel.run();
                });

        assertThat(send(mq, job)).isEqualTo(ADDED);
        for (Runnable ending : endings) {
            ending.run();
            assertThat(send(mq, job)).isEqualTo(ADDED);
            assertThat(pending(mq)).containsExactly("same");
        }
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aPurgeKeepsPendingJobsAndTheIdsOfFiredOnes(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1, WINDOW);
        Message fired = later.id("fired").replacing("doc").atMost(Duration.ofMillis(1));
        mq.send(fired);
        Waits.eventually(() -> assertThat(mq.admin().messages(topic).browse(MessageSelection.ALL))
                .hasSize(1));
        mq.send(later.replacing("doc").body("waits"));
        mq.admin().purgeTopic(topic);

        assertThat(send(mq, fired)).isEqualTo(SKIPPED);
        assertThat(pending(mq)).containsExactly("waits");
        assertThat(mq.cancel(topic, "doc")).isEqualTo(CANCELLED);
        assertThat(send(mq, fired)).isEqualTo(SKIPPED);
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aRelaysRepeatDoesNotBringBackACancelledJob(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1, WINDOW);
        Engine engine = EngineMQ.engineOf(queue(setup));
        Partition partition = engine.writable(topic).join().get(0);
        Function<String, JobResult> relay = requestId -> {
            var request = new JobRequest(JobRequest.Action.REPLACE, "doc", 0, requestId);
            var original = new OutgoingMessage.Original(1, 0);
            var job = new OutgoingMessage("same", later.key("doc"), new byte[0], Map.of(), 0, original).asJob(request);
            return engine.send(partition, job).join().jobResult().orElseThrow();
        };

        assertThat(List.of("same", "duplicate")).map(relay).containsExactly(ADDED, SKIPPED);
        assertThat(mq.cancel(topic, "doc")).isEqualTo(CANCELLED);
        assertThat(List.of("same", "duplicate")).map(relay).containsExactly(ADDED, SKIPPED);
        assertThat(pending(mq)).isEmpty();
        assertThat(relay.apply("new")).isEqualTo(ADDED);
        assertThat(pending(mq)).hasSize(1);
    }

    @ParameterizedTest
    @MethodSource("engines")
    void aMissingTopicHasNoJobsAndIsNotCreated(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));

        assertThat(mq.cancel(topic, "doc")).isEqualTo(NOT_PENDING);
        assertThat(mq.admin().topic(topic)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aTransactionHoldsOnlyItsOwnKey(Setup setup) throws SQLException {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.send(later.replacing("held"));
        try (Connection connection = DriverManager.getConnection(url(setup))) {
            connection.setAutoCommit(false);
            assertThat(mq.joining(connection).cancel(topic, "held")).isEqualTo(CANCELLED);
            assertThat(mq.joining(connection).cancel(topic, "missing")).isEqualTo(NOT_PENDING);
            Producer patient =
                    mq.producer().timeout(Waits.PATIENCE).attempts(20).open();
            CompletableFuture<SendReceipt> waiting = patient.sendAsync(later.replacing("held"));

            assertThat(send(mq, later.replacing("other"))).isEqualTo(ADDED);
            assertThat(waiting).isNotDone();
            connection.rollback();
            assertThat(waiting.join().jobResult()).contains(REPLACED);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void batchedCallsHaveTheResultsOfSingleOnes(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        Engine engine = EngineMQ.engineOf(queue(setup));
        List<List<?>> histories = new ArrayList<>();
        for (boolean isBatched : List.of(false, true)) {
            String name = topic + isBatched;
            mq.admin().putTopic(name, 1, WINDOW);
            Partition partition = engine.writable(name).join().get(0);
            var random = new Random(1);
            List<OutgoingMessage> calls = new ArrayList<>();
            List<CompletableFuture<SendReceipt>> results = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                boolean isRetry = i > 0 && random.nextInt(8) == 0;
                calls.add(isRetry ? calls.get(random.nextInt(i)) : randomCall(name, i, random));
                results.add(engine.send(partition, calls.get(i)));
                if (!isBatched || i % 50 == 49) {
                    results.get(i).join();
                }
            }
            List<JobResult> outcomes = results.stream()
                    .map(result -> result.join().jobResult().orElseThrow())
                    .toList();
            assertThat(outcomes).contains(ADDED, REPLACED, SKIPPED, CANCELLED, NOT_PENDING);
            histories.add(outcomes);
            histories.add(mq.admin().delayed(name).next(100).stream()
                    .map(entry -> entry.message().text())
                    .sorted()
                    .toList());
        }
        assertThat(histories.subList(2, 4)).isEqualTo(histories.subList(0, 2));
    }

    private OutgoingMessage randomCall(String name, int number, Random random) {
        List<JobRequest.Action> actions = List.of(JobRequest.Action.values());
        JobRequest.Action action = actions.get(random.nextInt(actions.size()));
        var request = new JobRequest(action, "doc" + random.nextInt(6), 0, "r" + number);
        byte[] body = Integer.toString(number).getBytes(StandardCharsets.UTF_8);
        return action == JobRequest.Action.CANCEL
                ? OutgoingMessage.cancellation(name, request)
                : new OutgoingMessage("id" + random.nextInt(2), later.toTopic(name), body).asJob(request);
    }

    private List<CompletableFuture<SendReceipt>> replaceAll(TernMQ mq, IntStream keys) {
        Producer patient = mq.producer().timeout(Waits.PATIENCE).attempts(20).open();
        return keys.mapToObj(key -> patient.sendAsync(later.replacing("doc" + key)))
                .toList();
    }

    private static List<JobResult> results(List<CompletableFuture<SendReceipt>> sends) {
        return sends.stream().map(send -> send.join().jobResult().orElseThrow()).toList();
    }

    @ParameterizedTest
    @MethodSource("databases")
    void twoProcessesUseTheSameKeysInOppositeOrder(Setup setup) {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.admin().putTopic(topic, 1);
        try (TernMQ other = TernMQ.at(url(setup)).set("prefix", "jobs_").open()) {
            assertThat(PatientSends.of(other).cancel(topic, "doc0")).isEqualTo(NOT_PENDING);
            List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                sends.addAll(replaceAll(mq, IntStream.range(0, 80)));
                sends.addAll(replaceAll(other, IntStream.range(0, 80).map(key -> 79 - key)));
            }

            assertThat(results(sends))
                    .containsOnly(ADDED, REPLACED)
                    .filteredOn(ADDED::equals)
                    .hasSize(80);
            assertThat(pending(mq)).hasSize(80);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aHeldKeyDoesNotHoldTheRestOfItsBatch(Setup setup) throws SQLException {
        TernMQ mq = PatientSends.of(queue(setup));
        mq.send(later.replacing("doc20"));
        try (Connection connection = DriverManager.getConnection(url(setup))) {
            connection.setAutoCommit(false);
            assertThat(mq.joining(connection).cancel(topic, "doc20")).isEqualTo(CANCELLED);
            assertThat(send(mq.joining(connection), later.replacing("doc40"))).isEqualTo(ADDED);
            var sends = new ArrayList<>(replaceAll(mq, IntStream.range(0, 60)));
            var held = List.of(sends.remove(40), sends.remove(20));

            assertThat(results(sends)).containsOnly(ADDED);
            assertThat(held).noneMatch(CompletableFuture::isDone);
            connection.commit();
            assertThat(results(held)).containsExactly(REPLACED, ADDED);
        }
    }

    @Test
    void jobsShareATransactionButNotARejection() throws SQLException {
        String url = url(Setup.POSTGRESQL);
        try (TernMQ mq = TernMQ.at(url).set("prefix", "shared_").open();
                Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            mq.admin().putTopic(topic, 1);
            statement.execute("ALTER TABLE shared_waiting ADD CHECK (id <> 'rejected')");
            var sends = new ArrayList<>(replaceAll(mq, IntStream.range(0, 200)));
            var rejected = mq.producer()
                    .timeout(Waits.PATIENCE)
                    .attempts(1)
                    .open()
                    .sendAsync(later.id("rejected").replacing("other"));
            sends.addAll(replaceAll(mq, IntStream.range(200, 400)));

            assertThat(results(sends)).containsOnly(ADDED);
            assertThatThrownBy(rejected::join).hasMessageContaining("violates check constraint");
            assertThat(Queries.number(url, "SELECT count(DISTINCT xmin::text) FROM shared_waiting"))
                    .isLessThan(400);
        }
    }

    @Test
    void aJobKeyIsNeverIgnored() {
        TernMQ mq = queue(Setup.MEMORY);
        Message undelayed = Message.to(topic).replacing("doc");

        assertThatThrownBy(() -> mq.send(undelayed)).hasMessageStartingWith("delay: none for the job 'doc'");
        assertThatThrownBy(() -> mq.reserve(undelayed)).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> mq.send(List.of(undelayed))).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> mq.send(List.of(later.replacing("doc")))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> mq.request(undelayed, HOUR)).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> later.atMost(HOUR)).isInstanceOf(IllegalStateException.class);
        for (String key : List.of("", " ", "a\u0002", "x".repeat(256))) {
            assertThatThrownBy(() -> mq.cancel(topic, key)).hasMessageStartingWith("job key: ");
        }
    }
}
