package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ternmq.BodyConversionException;
import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.QueueSelectors;
import io.ternmq.Reader;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.RequestFailedException;
import io.ternmq.ReservedSend;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.UnsupportedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The API's guarantees for every kind of send, on every engine. Each test has its own topics and groups. */
abstract class SendContract {
    private static final Duration LONG = Duration.ofSeconds(25);

    @TempDir
    Path folder;

    private final RecordingInterceptor noting = new RecordingInterceptor();
    private final RecordingInterceptor inner = new RecordingInterceptor();
    private TernMQ mq;
    private String topic = "";
    private String group = "";

    /** Returns a builder for the instance under test. */
    abstract TernMQBuilder queue();

    @BeforeEach
    void open(TestInfo test) {
        String name = test.getTestMethod().orElseThrow().getName();
        topic = name + test.getDisplayName().replaceAll("[^A-Za-z_]", "").replace(name, "");
        group = "g-" + topic;
        mq = PatientSends.of(queue().transactions("shop", prepared -> Decision.UNKNOWN)
                .intercept(noting)
                .intercept(inner)
                .open());
    }

    @AfterEach
    void close() {
        if (mq != null) { // null if the database is not installed
            mq.close();
        }
    }

    /** The ways to send a message. */
    enum Kind {
        WAITING {
            @Override
            void send(TernMQ mq, Message message) {
                mq.send(message);
            }
        },
        ASYNC {
            @Override
            void send(TernMQ mq, Message message) {
                mq.sendAsync(message).join();
            }
        },
        ONE_WAY {
            @Override
            void send(TernMQ mq, Message message) {
                mq.sendOneWay(message);
            }
        },
        BATCH {
            @Override
            void send(TernMQ mq, Message message) {
                mq.send(List.of(message));
            }
        },
        ASYNC_BATCH {
            @Override
            void send(TernMQ mq, Message message) {
                mq.sendAsync(List.of(message)).join();
            }
        },
        PREPARED {
            @Override
            void send(TernMQ mq, Message message) {
                try (Transaction transaction = mq.prepare(message)) {
                    transaction.commit();
                }
            }
        },
        REQUEST {
            @Override
            void send(TernMQ mq, Message message) {
                assertThat(mq.request(message, LONG).text()).isEqualTo("answer");
            }
        },
        ASYNC_REQUEST {
            @Override
            void send(TernMQ mq, Message message) {
                assertThat(mq.requestAsync(message, LONG).join().text()).isEqualTo("answer");
            }
        };

        abstract void send(TernMQ mq, Message message);

        boolean givesAReceipt() {
            return this != ONE_WAY && this != REQUEST && this != ASYNC_REQUEST;
        }
    }

    /** Records its calls, and throws on request. */
    private static final class RecordingInterceptor implements SendInterceptor {
        final List<Message> before = new CopyOnWriteArrayList<>();
        final List<Told> after = new CopyOnWriteArrayList<>();
        volatile boolean throwing;

        record Told(
                Message message,
                @Nullable SendReceipt receipt,
                @Nullable Throwable failure) {}

        @Override
        public Message beforeSend(Message message) {
            if (throwing) {
                throw new IllegalStateException("not this one");
            }
            before.add(message);
            return message;
        }

        @Override
        public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
            after.add(new Told(message, receipt, failure));
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void interceptorIsNotifiedOfASuccessfulSend(Kind kind) {
        mq.consumer(group).answer(topic, request -> "answer").start();
        kind.send(mq, Message.to(topic).body("x"));

        assertThat(noting.before).hasSize(1);
        await().untilAsserted(() -> assertThat(noting.after).hasSize(1));
        RecordingInterceptor.Told told = noting.after.get(0);
        assertThat(told.message().topic()).isEqualTo(topic);
        assertThat(told.failure()).isNull();
        assertThat(told.receipt() != null).isEqualTo(kind.givesAReceipt());
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void interceptorIsNotifiedThatALaterInterceptorFailed(Kind kind) {
        inner.throwing = true;
        assertThat(thrownBy(() -> kind.send(mq, Message.to(topic).body("x"))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("not this one");
        assertThat(noting.before).hasSize(1);
        assertThat(noting.after).hasSize(1);
        assertThat(noting.after.get(0).failure()).hasMessage("not this one");
        assertThat(inner.after).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void interceptorIsNotifiedOfABodyConversionFailure(Kind kind) {
        assertThat(thrownBy(() -> kind.send(mq, Message.to(topic).body(new Object()))))
                .isInstanceOf(BodyConversionException.class);
        for (RecordingInterceptor each : List.of(noting, inner)) {
            assertThat(each.before).hasSize(1);
            assertThat(each.after).hasSize(1);
            assertThat(each.after.get(0).failure()).isInstanceOf(BodyConversionException.class);
        }
    }

    @Test
    void failureOfOneBatchMessageIsReportedForAll() {
        List<Message> batch =
                List.of(Message.to(topic).body("good"), Message.to(topic).body(new Object()));
        assertThatThrownBy(() -> mq.send(batch)).isInstanceOf(BodyConversionException.class);
        assertThat(noting.before).hasSize(2);
        assertThat(noting.after)
                .hasSize(2)
                .allSatisfy(told -> assertThat(told.failure()).isInstanceOf(BodyConversionException.class));
    }

    /** Also if the topic must be created first, or no connection exists yet. */
    @Test
    void closingWaitsForWhatWasSent() {
        List<CompletableFuture<SendReceipt>> sent = IntStream.range(0, 100)
                .mapToObj(i -> mq.sendAsync(Message.to(topic).body("x")))
                .toList();
        mq.close();
        assertThat(sent).allSatisfy(each -> assertThat(each).isCompleted());
    }

    /** For engines whose data survives closing. */
    final void requireOneWaysKept() {
        IntStream.range(0, 100).forEach(i -> mq.sendOneWay(Message.to(topic).body("x")));
        mq.close();
        try (TernMQ next = queue().open();
                Reader reader = next.reader(topic).open()) {
            List<ReceivedMessage> kept = new ArrayList<>();
            await().until(() -> kept.addAll(reader.read(100, Duration.ofMillis(100))) && kept.size() == 100);
        }
    }

    @Test
    void interceptedMessageMustStayValidForItsKindOfSend() {
        Producer delaying = changing(message -> message.delay(LONG));
        Message plain = Message.to(topic).body("x");
        assertThatThrownBy(() -> delaying.send(List.of(plain, plain))).hasMessageContaining("delayed");
        Producer straying =
                changing(message -> message.tag().isPresent() ? message.toTopic(topic + "-other") : message);
        assertThatThrownBy(() -> straying.send(List.of(plain, plain.tag("stray"))))
                .hasMessageContaining(topic + "-other");
    }

    private Producer changing(UnaryOperator<Message> change) {
        return mq.producer()
                .intercept(new SendInterceptor() {
                    @Override
                    public Message beforeSend(Message message) {
                        return change.apply(message);
                    }
                })
                .open();
    }

    private static Throwable thrownBy(Runnable send) {
        Throwable thrown = catchThrowable(send::run);
        return thrown instanceof CompletionException ? thrown.getCause() : thrown;
    }

    @Test
    void unansweredRequestTimesOut() {
        assertThat(mq.requestAsync(Message.to(topic).body("anybody?"), Duration.ofMillis(300)))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(noting.after).hasSize(1);
        assertThat(noting.after.get(0).failure()).isNotNull();
    }

    @Test
    void aResourceThatCannotBeJoinedIsRefused() {
        Producer joining = mq.joining(new Object());
        assertThatThrownBy(() -> joining.send(Message.to(topic).body("x")))
                .isInstanceOf(UnsupportedException.class)
                .hasMessageContaining("java.lang.Object");
        assertThatThrownBy(() -> joining.send(List.of(Message.to(topic).body("x"))))
                .isInstanceOf(UnsupportedException.class);
    }

    @Test
    void aMessageForATimeComesThenAndNotBefore() {
        List<Instant> received = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> received.add(Instant.now())).start();
        Instant due = Instant.now().plusMillis(1_500);
        mq.send(Message.to(topic).body("later").deliverAt(due));
        await().until(() -> received.size() == 1);
        assertThat(received.get(0)).isAfterOrEqualTo(due.minusMillis(50));
    }

    @Test
    void oversizedSendIsRejectedAndTheQueueContinues() {
        Message large = Message.to(topic).body(new byte[1 << 20]);
        assertThatThrownBy(() -> mq.send(Collections.nCopies(12, large))).isInstanceOf(InvalidRequestException.class);

        List<String> keys = IntStream.range(0, 300).mapToObj(i -> "key" + i).toList();

        assertThat(mq.send(Message.to(topic).keys(keys).body("many keys")).offset())
                .isZero();
    }

    @Test
    void aMomentOutOfReachIsRefusedAndOneLongAgoIsNow() {
        assertThatThrownBy(() -> mq.send(Message.to(topic).body("never").deliverAt(Instant.MAX)))
                .isInstanceOf(InvalidRequestException.class);
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> received.add(message.text())).start();
        mq.send(Message.to(topic).body("at once").deliverAt(Instant.MIN));
        await().untilAsserted(() -> assertThat(received).containsExactly("at once"));
    }

    @Test
    void aMessageKnowsWhenItWasMadeAndStored() {
        List<ReceivedMessage> received = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, received::add).start();
        Instant before = Instant.now().minusMillis(1);
        mq.send(Message.to(topic).body("x"));
        Instant after = Instant.now();
        await().until(() -> received.size() == 1);
        assertThat(received.get(0).sentAt()).isBetween(before, after);
        // A shard reads the clock once for a batch, before it takes the requests.
        assertThat(received.get(0).storedAt()).isBetween(before.minusSeconds(1), after);
    }

    @Test
    void aRandomSelectorUsesMoreThanOnePartition() {
        mq.admin().putTopic(topic, 4);
        Producer producer =
                mq.producer().selector(QueueSelectors.random()).timeout(LONG).open();
        Set<Partition> used = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < 64; i++) {
            used.add(producer.send(Message.to(topic).key("same").body("m" + i)).partition());
        }
        assertThat(used).hasSizeGreaterThan(1);
        assertThatThrownBy(() -> mq.producer().timeout(Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("timeout");
    }

    @Test
    void aDecidedTransactionStaysDecided() {
        try (Transaction transaction = mq.prepare(Message.to(topic).body("x"))) {
            transaction.commit();
            assertThatThrownBy(transaction::commit).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(transaction::rollback).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void aFailedRequestReachesItsCallerAndIsNotRetried() {
        AtomicInteger calls = new AtomicInteger();
        mq.consumer(group)
                .answer(topic, request -> {
                    calls.incrementAndGet();
                    throw new IllegalStateException("no such order: " + request.text());
                })
                .retry(Retry.every(Duration.ofMillis(20)))
                .start();

        assertThatThrownBy(() -> mq.request(Message.to(topic).body("42"), Duration.ofSeconds(30)))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContainingAll(group, "IllegalStateException", "no such order: 42");
        await().untilAsserted(() -> assertThat(mq.admin().lag(group, topic)).isEqualTo(Lag.NONE));
        assertThat(calls).hasValue(1);
    }

    @Test
    void aRequestIsRetriedWhenItsHandlerAsksForIt() {
        mq.consumer(group)
                .answer(topic, request -> {
                    if (request.attempt() == 1) {
                        throw new RetryLaterException(Duration.ofMillis(20));
                    }
                    return "attempt " + request.attempt();
                })
                .start();

        assertThat(mq.request(Message.to(topic).body("x"), Duration.ofSeconds(30))
                        .text())
                .isEqualTo("attempt 2");
    }

    @Test
    void anExpiredRequestIsDroppedUnhandled() {
        mq.consumer(group).answer(topic, request -> "unused").start().close();
        assertThatThrownBy(() -> mq.request(Message.to(topic).body("late"), Duration.ofMillis(200)))
                .isExactlyInstanceOf(OutcomeUnknownException.class);
        await().until(() -> mq.admin().lag(group, topic).age().toMillis() > 300);
        List<String> handled = new CopyOnWriteArrayList<>();
        mq.consumer(group)
                .answer(topic, request -> {
                    handled.add(request.text());
                    return "done";
                })
                .start();

        assertThat(mq.request(Message.to(topic).body("in time"), Duration.ofSeconds(30))
                        .text())
                .isEqualTo("done");
        await().untilAsserted(() -> assertThat(mq.admin().lag(group, topic)).isEqualTo(Lag.NONE));
        assertThat(handled).containsExactly("in time");
    }

    @Test
    void aReservedMessageKeepsItsIdAndCanBeCancelledByItsProvisionalReceipt() {
        ReservedSend cancelled = mq.reserve(Message.to(topic).body("cancelled").delay(Duration.ofHours(1)));
        ReservedSend delivered = mq.reserve(Message.to(topic).body("delivered").delay(Duration.ofSeconds(1)));
        assertThat(delivered.send().id()).isEqualTo(delivered.receipt().id());
        assertThat(cancelled.send().id()).isEqualTo(cancelled.receipt().id());
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> received.add(message.id())).start();

        assertThat(mq.recall(cancelled.receipt())).isEqualTo(RecallResult.CANCELLED);
        await().untilAsserted(() ->
                assertThat(received).containsExactly(delivered.receipt().id()));
        assertThat(mq.recall(delivered.receipt())).isNotEqualTo(RecallResult.CANCELLED);
    }

    @Test
    void aMessageCancelledByItsProvisionalReceiptIsNeverDelivered() {
        Duration delay = Duration.ofSeconds(1);
        while (!cancelsInTime(delay)) {
            delay = delay.multipliedBy(2);
            topic += "x";
        }
        mq.send(Message.to(topic).body("later").delay(delay));

        await().until(() -> mq.admin().topic(topic).orElseThrow().messages() > 0);
        List<String> received = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> received.add(message.text())).start();
        await().untilAsserted(() -> assertThat(mq.admin().lag(group, topic)).isEqualTo(Lag.NONE));
        await().untilAsserted(() -> assertThat(received).containsExactly("later"));
    }

    /** Returns false if the machine was so slow that the message may have become due. */
    private boolean cancelsInTime(Duration delay) {
        Instant late = Instant.now().plus(delay.dividedBy(2));
        ReservedSend cancelled = mq.reserve(Message.to(topic).body("cancelled").delay(delay));
        cancelled.send();
        RecallResult result = mq.recall(cancelled.receipt());
        if (Instant.now().isBefore(late)) {
            assertThat(result).isEqualTo(RecallResult.CANCELLED);
        }
        return result == RecallResult.CANCELLED;
    }

    @Test
    void consumersOfOneGroupMayHaveDifferentTopicsAndSettings() {
        String other = topic + "-other";
        List<String> received = new CopyOnWriteArrayList<>();
        Subscription first = mq.consumer(group)
                .on(topic, Filter.tags("a"), message -> received.add("first " + message.text()))
                .ordered()
                .retry(Retry.every(Duration.ofMillis(20)).attempts(1))
                .start();
        mq.consumer(group)
                .on(other, message -> {
                    received.add("second " + message.text() + " " + message.attempt());
                    if (message.text().equals("fails")) {
                        throw new IllegalStateException("no");
                    }
                })
                .retry(Retry.every(Duration.ofMillis(20)).attempts(2))
                .start();

        mq.send(Message.to(topic).tag("a").body("1"));
        mq.send(Message.to(topic).tag("b").body("filtered"));
        mq.send(Message.to(other).body("fails"));
        await().until(() -> received.size() == 3);
        first.close();
        mq.send(Message.to(other).body("2"));

        await().untilAsserted(() -> assertThat(received)
                .containsExactlyInAnyOrder("first 1", "second fails 1", "second fails 2", "second 2 1"));
    }

    /** Stored batches share fields. The sizes and properties vary, so that batches end and fields differ. */
    @Test
    void eachMessageOfLongBatchesKeepsItsFieldsForEveryKindOfConsumer() {
        mq.admin().putTopicWithTotal(topic, 1, Map.of());
        Random random = new Random(1);
        List<String> sent = new ArrayList<>();
        for (int count : new int[] {600, 1, 40}) {
            List<Message> batch =
                    Stream.generate(() -> variedMessage(random)).limit(count).toList();
            List<SendReceipt> receipts = mq.producer().open().send(batch);
            for (int i = 0; i < count; i++) {
                Message message = batch.get(i);
                sent.add(fields(
                        receipts.get(i).id(),
                        receipts.get(i).offset(),
                        message.tag(),
                        message.keys(),
                        message.properties(),
                        message.body()));
            }
        }

        List<String> read = new ArrayList<>();
        try (Reader reader = mq.reader(topic).startAt(StartAt.EARLIEST).open()) {
            await().until(() -> {
                reader.read(100, Duration.ofMillis(100)).forEach(message -> read.add(fields(message)));
                return read.size() >= sent.size();
            });
        }
        assertThat(read).isEqualTo(sent);
        assertLeased(group, Filter.all(), sent);
        assertLeased(
                group + "-tag",
                Filter.tags("rare"),
                sent.stream().filter(fields -> fields.contains("[rare]")).toList());
    }

    private void assertLeased(String consumerGroup, Filter filter, List<String> expected) {
        Set<String> leased = ConcurrentHashMap.newKeySet();
        try (Subscription subscription = mq.consumer(consumerGroup)
                .startAt(StartAt.EARLIEST)
                .on(topic, filter, message -> leased.add(fields(message)))
                .start()) {
            await(subscription.group()).until(() -> leased.size() >= expected.size());
        }
        assertThat(leased).isEqualTo(Set.copyOf(expected));
    }

    private Message variedMessage(Random random) {
        Message message = Message.to(topic)
                .body("x".repeat(1 + random.nextInt(random.nextInt(100) == 0 ? 2_000 : 200)))
                .tag(random.nextInt(10) == 0 ? "rare" : "usual");
        message = random.nextInt(5) == 0 ? message.key("k" + random.nextInt()) : message;
        return random.nextInt(5) == 0 ? message.property("größe", Long.toString(random.nextLong())) : message;
    }

    private static String fields(ReceivedMessage message) {
        return fields(
                message.id(), message.offset(), message.tag(), message.keys(), message.properties(), message.text());
    }

    private static String fields(Object... values) {
        return Arrays.toString(values);
    }
}
