package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.ternmq.Admin;
import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.GroupDescription;
import io.ternmq.GroupTrace;
import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.OffsetChange;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.ResetEffect;
import io.ternmq.Retry;
import io.ternmq.Schedule;
import io.ternmq.ScheduleStatus;
import io.ternmq.Schedules;
import io.ternmq.SendReceipt;
import io.ternmq.StartAt;
import io.ternmq.Subscription;
import io.ternmq.TernMQException;
import io.ternmq.TopicMessages;
import io.ternmq.TopicPurge;
import io.ternmq.TopicSettings;
import io.ternmq.TransactionChecker;
import io.ternmq.admin.MemberAdmin;
import io.ternmq.runtime.EngineMQ;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What {@link Admin} does on every engine. */
abstract class AdminContract extends TopicContract {

    private static final Duration LEASE = Duration.ofMinutes(1);

    AdminContract() {
        super(1);
    }

    @Test
    @SuppressWarnings("try") // the subscriptions are only closed
    void aPauseHoldsForWaitingConsumersUntilItEnds() {
        Admin admin = mq.admin();
        String everyone = group + "-all";
        List<String> handled = new CopyOnWriteArrayList<>();
        try (Subscription unusedByLease = mq.consumer(group)
                        .on(topic, message -> handled.add("by lease"))
                        .start();
                Subscription unusedByOffset = mq.consumer(everyone)
                        .broadcast()
                        .startAt(StartAt.EARLIEST)
                        .on(topic, message -> handled.add("by offset"))
                        .start()) {
            mq.send(Message.to(topic).body("before"));
            await().until(() -> handled.size() == 2);

            admin.pauseGroup(group);
            admin.pauseGroup(everyone, Duration.ofHours(1));
            mq.send(Message.to(topic).body("during"));

            assertThat(admin.problems())
                    .filteredOn(problem -> problem.kind().equals("group-paused"))
                    .extracting(Health.Problem::subject)
                    .contains(group, everyone);
            Waits.observe(Waits.BRIEFLY.multipliedBy(5));
            assertThat(handled).hasSize(2);

            admin.resumeGroup(group);
            admin.pauseGroup(everyone, Duration.ofMillis(200));
            await().until(() -> handled.size() == 4);
            assertThat(admin.group(everyone).orElseThrow().settings())
                    .isEqualTo(admin.group(group).orElseThrow().settings());
        }
        assertThatThrownBy(() -> admin.pauseGroup("nobody")).isInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> admin.pauseGroup(group, Duration.ofDays(366))).hasMessageContaining("duration");
    }

    @Test
    @SuppressWarnings("try") // the subscriptions are only closed
    void aConsumerReportsTheSettingsThatItHasChosen() {
        try (Subscription _ = mq.consumer(group)
                .concurrency(3)
                .retry(Retry.every(Duration.ofSeconds(5)).attempts(4))
                .on(topic, message -> {})
                .start()) {
            MemberAdmin members = EngineMQ.engineOf(shared).serverAdmin().members();
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(members.describe(
                                            group, members.ofGroup(group).get(0).clientId(), false)
                                    .settings())
                            .containsEntry("ternmq.concurrency", "3")
                            .containsEntry("ternmq.retries", "3")
                            .containsEntry("ternmq.retry-delays", "5s"));
        }
    }

    @Test
    void aPlanIsABoundAndAResetCanBeUndone() {
        Admin admin = mq.admin();
        admin.configureGroup(group, settings -> settings.attempts(2));
        admin.reset(group, topic, Instant.MIN);
        IntStream.range(0, 5).forEach(i -> mq.send(Message.to(topic).body("old")));
        OffsetChange skip = admin.planReset(group, topic, Instant.MAX);
        TopicPurge purge = admin.planPurge(topic);
        IntStream.range(0, 3).forEach(i -> mq.send(Message.to(topic).body("new")));

        OffsetChange done = admin.reset(group, topic, skip.offsets());
        assertThat(done).isEqualTo(skip).extracting(OffsetChange::effect).isEqualTo(new ResetEffect(0, 5));
        assertThat(admin.reset(group, topic, done.undo()).effect()).isEqualTo(new ResetEffect(5, 0));
        assertThatThrownBy(() -> admin.reset(group, topic, Map.of(0, 1L, 99, 0L)))
                .hasMessageContaining("partition: 99");
        assertThatThrownBy(() -> admin.reset(group, topic, Map.of(0, 9L))).hasMessageContaining("offset: 9");
        assertThat(admin.planReset(group, topic, Instant.MAX).effect().skipped())
                .isEqualTo(8);

        assertThat(admin.previewRetention(topic, Map.of("retention.time", "1h")))
                .isZero();
        await().until(() -> admin.previewRetention(topic, Map.of("retention.time", "1s")) == 8);
        assertThat(admin.purgeTopic(purge)).isEqualTo(purge.messages()).isEqualTo(5);
        assertThat(admin.purgeTopic(purge)).isZero();
        assertThat(admin.topic(topic).orElseThrow().messages()).isEqualTo(3);
    }

    @Test
    void topicsAndGroupsAreDescribedAndConfigured() {
        Admin admin = mq.admin();
        int shardCount = admin.topic(topic).orElseThrow().partitions().size();
        assertThat(admin.topicSettings(topic)).contains(new TopicSettings(1, true, true, Map.of()));
        admin.configureTopic(topic, settings -> settings.partitions(2).attribute("deduplication.window", "10m"));
        assertThat(admin.topicSettings(topic))
                .contains(new TopicSettings(2, true, true, Map.of("deduplication.window", "10m")));
        assertThat(admin.topic(topic).orElseThrow().partitions()).hasSize(2 * shardCount);
        assertThat(admin.configureTopic(topic, settings -> settings.attribute("deduplication.window", "")))
                .isEqualTo(new TopicSettings(2, true, true, Map.of()));

        assertThat(admin.group(group)).isEmpty();
        assertThat(admin.configureGroup(group, settings -> settings.attempts(2)).attempts())
                .isEqualTo(2);
        mq.send(Message.to(topic).body("poison"));
        AtomicInteger attempts = new AtomicInteger();
        Subscription member = mq.consumer(group)
                .on(topic, message -> {
                    throw new IllegalStateException("attempt " + attempts.incrementAndGet());
                })
                .retry(Retry.every(Duration.ofMillis(10)))
                .start();
        await().until(() -> admin.deadLetters(group).unresolved() == 1);
        assertThat(attempts).hasValue(2);
        await().untilAsserted(() -> {
            GroupDescription described = admin.group(group).orElseThrow();
            assertThat(described.members()).hasSize(1);
            assertThat(described.lags()).containsEntry(topic, Lag.NONE);
            assertThat(admin.lags(topic)).containsOnlyKeys(group);
        });
        member.close();
        await().untilAsserted(() ->
                assertThat(admin.group(group).orElseThrow().members()).isEmpty());
    }

    @Test
    void missingResourcesAreEmptyAndInvalidRequestsAreRejected() {
        Admin admin = mq.admin();
        assertThat(admin.topicSettings("missing")).isEmpty();
        assertThat(admin.messages(topic).find("missing")).isEmpty();
        assertThat(admin.delayed(topic).find("missing")).isEmpty();
        DeadLetterQueue none = admin.deadLetters(group);
        assertThat(none.browse(MessageSelection.ALL)).isEmpty();
        assertThat(none.find("missing")).isEmpty();
        assertThat(List.of(none.unresolved(), none.retryAll(), none.purge())).containsOnly(0L);

        assertRejected(() -> admin.configureTopic("missing", settings -> settings.partitions(2)), "missing");
        assertRejected(() -> admin.configureTopic(topic, settings -> settings.partitions(0)), "partitions: 0");
        assertRejected(() -> admin.messages(topic).trace("missing"), "missing");
        assertRejected(() -> admin.messages(topic).withKey("k", 0), "0");
        assertRejected(() -> texts(admin.messages(topic), MessageSelection.ALL.sql("a >")), "sql");
        assertRejected(() -> admin.previewReset(group, topic, Instant.MIN), group);
        assertRejected(() -> none.retry("missing"), group);

        mq.close();
        assertThatThrownBy(() -> admin.topicSettings(topic)).isInstanceOf(TernMQException.class);
    }

    private static void assertRejected(Runnable operation, String value) {
        assertThatThrownBy(operation::run)
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(value);
    }

    @Test
    void messagesAreBrowsedFoundAndTraced() {
        useOnePartition();
        List<SendReceipt> receipts = mq.send(IntStream.range(0, 250)
                .mapToObj(i -> Message.to(topic)
                        .key("k" + i % 100)
                        .tag(i % 2 == 0 ? "even" : "odd")
                        .property("n", "" + i)
                        .body("m" + i))
                .toList());
        TopicMessages messages = mq.admin().messages(topic);

        assertThat(texts(messages, MessageSelection.ALL.from(Instant.MIN).to(Instant.MAX)))
                .isEqualTo(IntStream.range(0, 250).mapToObj(i -> "m" + i).toList());
        assertThat(texts(
                        messages, MessageSelection.ALL.tag("odd").sql("n > 245").newestFirst()))
                .containsExactly("m249", "m247");
        assertThat(texts(messages, MessageSelection.ALL.key("k7").text("m1"))).containsExactly("m107");
        assertThat(texts(messages, MessageSelection.ALL.from(Instant.MAX))).isEmpty();
        assertThat(messages.withKey("k7", 10))
                .extracting(ReceivedMessage::text)
                .containsExactlyInAnyOrder("m7", "m107", "m207");

        ReceivedMessage found = messages.find(receipts.get(7).id()).orElseThrow();
        assertThat(found.partition()).isEqualTo(receipts.get(7).partition());
        assertThat(found.offset()).isEqualTo(receipts.get(7).offset());
        assertThat(found.keys()).containsExactly("k7");
        assertThat(found.tag()).contains("odd");
        assertThat(found.properties()).isEqualTo(Map.of("n", "7"));

        try (Receiver receiver = mq.receiver(group, topic).open()) {
            receiver.receive(1, LEASE).get(0).ack();
            receiver.receive(1, LEASE).get(0).deadLetter();
            await().untilAsserted(() -> assertThat(Stream.of(0, 1, 249)
                            .flatMap(i -> messages.trace(receipts.get(i).id()).stream()))
                    .extracting(GroupTrace::group, GroupTrace::state)
                    .containsExactly(
                            tuple(group, GroupTrace.State.DONE),
                            tuple(group, GroupTrace.State.DEAD),
                            tuple(group, GroupTrace.State.WAITING)));
        }

        String copy = messages.resend(found.id());
        assertThat(copy).isNotEqualTo(found.id());
        assertThat(messages.find(copy).map(ReceivedMessage::text)).contains("m7");
    }

    private static List<String> texts(TopicMessages messages, MessageSelection selection) {
        return messages.browse(selection).map(ReceivedMessage::text).toList();
    }

    @Test
    void aMessageThatExhaustsItsGroupsAttemptsIsDeadLetteredAtOnceWithItsException() {
        var _ = mq.admin().configureGroup(group, settings -> settings.attempts(2));
        mq.consumer(group)
                .on(topic, message -> {
                    throw new IllegalStateException("attempt " + message.attempt());
                })
                .retry(new Retry(List.of(Duration.ofMillis(10), Duration.ofSeconds(29)), 0, List.of()))
                .start();
        String id = mq.send(Message.to(topic).body("poison")).id();

        DeadLetterQueue dead = mq.admin().deadLetters(group);
        await().until(() -> dead.unresolved() == 1);

        assertThat(dead.find(id).orElseThrow().failure().orElseThrow()).endsWith("IllegalStateException: attempt 2");
    }

    @Test
    void deadLettersAreEditedRetriedRedrivenAndPurged() {
        List<ReceivedMessage> own = new CopyOnWriteArrayList<>();
        List<String> others = new CopyOnWriteArrayList<>();
        AtomicBoolean isBroken = new AtomicBoolean(true);
        mq.consumer(group + "-other")
                .on(topic, message -> others.add(message.text()))
                .start();
        mq.consumer(group)
                .on(topic, message -> {
                    if (isBroken.get() || message.text().equals("poison")) {
                        throw new IllegalStateException("no stock");
                    }
                    own.add(message);
                })
                .retry(Retry.classic().attempts(1))
                .start();
        List<String> ids = Stream.of("a", "b", "c", "poison")
                .map(body -> mq.send(Message.to(topic)
                                .key(body)
                                .tag("old")
                                .property("p", "1")
                                .body(body))
                        .id())
                .toList();
        DeadLetterQueue dead = mq.admin().deadLetters(group);
        await().until(() -> dead.unresolved() == 4 && others.size() == 4);
        assertThat(mq.admin().unresolvedDeadLetters()).containsEntry(group, 4L);
        DeadLetter first = dead.find(ids.get(0)).orElseThrow();
        assertThat(first.message().topic()).isEqualTo(topic);
        assertThat(first.failure().orElseThrow()).contains("no stock");
        assertThat(dead.browse(MessageSelection.ALL.key("a")))
                .extracting(DeadLetter::handle)
                .containsExactly(first.handle());
        assertThat(dead.browse(MessageSelection.ALL.to(Instant.EPOCH))).isEmpty();
        assertRejected(() -> dead.retry(first.handle(), message -> message.toTopic("elsewhere")), "elsewhere");
        assertRejected(() -> dead.retry(first.handle(), message -> message.delay(LEASE)), "delay");

        isBroken.set(false);
        dead.retry(first.handle(), message -> message.body("a2").tag("new").property("q", "2"));
        await().until(() -> own.size() == 1);
        assertThat(own.get(0).id()).isEqualTo(ids.get(0));
        assertThat(own.get(0).keys()).containsExactly("a");
        assertThat(own.get(0).tag()).contains("new");
        assertThat(own.get(0).properties()).containsEntry("p", "1").containsEntry("q", "2");
        assertThat(dead.find(first.handle()).orElseThrow().resolved()).isTrue();

        dead.redrive(ids.get(1), UnaryOperator.identity());
        assertThat(dead.retryAll()).as("c and the poison, which fails again").isEqualTo(2);
        mq.send(Message.to(topic).body("last"));
        await().untilAsserted(() -> {
            assertThat(own).extracting(ReceivedMessage::text).containsExactlyInAnyOrder("a2", "b", "c", "last");
            assertThat(others).containsExactlyInAnyOrder("a", "b", "c", "poison", "b", "last");
            assertThat(dead.unresolved()).isEqualTo(1);
        });

        assertThat(dead.purge()).isEqualTo(5);
        assertThat(mq.admin().unresolvedDeadLetters()).doesNotContainKey(group);
    }

    @Test
    void manyDeadLettersAreRetriedOnceEachBesideSomeThatAreResolvedOrHaveLostTheirTopic() {
        String gone = topic + "-gone";
        mq.admin().putTopic(gone, 1);
        mq.admin().putTopic(topic, 1);
        List<String> bodies = IntStream.range(0, 120).mapToObj(i -> "m" + i).toList();
        for (List<String> half : List.of(bodies.subList(0, 60), bodies.subList(60, 120))) {
            deadLetter(topic, half);
            deadLetter(gone, List.of("lost"));
        }
        DeadLetterQueue dead = mq.admin().deadLetters(group);
        dead.retry(dead.browse(MessageSelection.ALL.text("m30")).toList().get(0).handle());
        mq.admin().deleteTopic(gone);

        assertRejected(dead::retryAll, "119 were retried and 2 were not");

        List<String> again = new CopyOnWriteArrayList<>();
        mq.consumer(group).on(topic, message -> again.add(message.text())).start();
        await().untilAsserted(() -> assertThat(again).containsExactlyInAnyOrderElementsOf(bodies));
        assertThat(dead.unresolved()).isEqualTo(2);
    }

    @SuppressWarnings("try") // the subscription is only closed
    private void deadLetter(String from, List<String> bodies) {
        mq.send(bodies.stream().map(body -> Message.to(from).body(body)).toList());
        DeadLetterQueue dead = mq.admin().deadLetters(group);
        long expected = dead.unresolved() + bodies.size();
        try (var _ = mq.consumer(group)
                .on(from, message -> {
                    throw new IllegalStateException("no stock");
                })
                .retry(Retry.classic().attempts(1))
                .start()) {
            await().until(() -> dead.unresolved() == expected);
        }
    }

    @Test
    void aLookupByKeyIsNotShortenedByLargeBodies() {
        List<Integer> sizes = List.of(1_500_000, 1_500_000, 1_500_000, 10);
        sizes.forEach(size -> mq.send(Message.to(topic).key("k").body(new byte[size])));

        assertThat(mq.admin().messages(topic).withKey("k", 5))
                .map(message -> message.body().length)
                .containsExactlyInAnyOrderElementsOf(sizes);
    }

    @Test
    void delayedMessagesAreListedMovedAndCancelled() {
        Instant soon = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
        String cancelled = mq.send(Message.to(topic).body(new byte[5_000]).deliverAt(soon.plusSeconds(60)))
                .id();
        String moved = mq.send(Message.to(topic).key("k").body("moved").deliverAt(soon))
                .id();
        DelayedQueue delayed = mq.admin().delayed(topic);

        await().untilAsserted(() -> assertThat(delayed.next(10))
                .extracting(entry -> entry.message().id(), AdminContract::dueSecond, DelayedQueue.Entry::truncated)
                .containsExactly(tuple(moved, soon, false), tuple(cancelled, soon.plusSeconds(60), true)));
        DelayedQueue.Entry entry = delayed.find(cancelled).orElseThrow();
        assertThat(entry.message().topic()).isEqualTo(topic);
        assertThat(delayed.cancel(entry)).isTrue();
        assertThat(delayed.move(entry, soon)).isFalse();

        assertThat(delayed.move(delayed.find(moved).orElseThrow(), soon.plusSeconds(120)))
                .isTrue();
        assertThat(delayed.all()).extracting(AdminContract::dueSecond).containsExactly(soon.plusSeconds(120));
        assertThat(delayed.next(10)).extracting(AdminContract::dueSecond).containsExactly(soon.plusSeconds(120));
        assertThat(delayed.move(delayed.find(moved).orElseThrow(), Instant.MIN)).isTrue();
        await().untilAsserted(() -> assertThat(texts(mq.admin().messages(topic), MessageSelection.ALL))
                .containsExactly("moved"));
        assertThat(delayed.next(10)).isEmpty();
    }

    /** A database converts times to its own clock, which shifts them by a few milliseconds. */
    private static Instant dueSecond(DelayedQueue.Entry entry) {
        return Instant.ofEpochSecond(Math.round(entry.deliverAt().toEpochMilli() / 1_000.0));
    }

    @Test
    void aResetDoesWhatItsPreviewSays() {
        Partition partition = mq.send(Collections.nCopies(5, Message.to(topic).body("x")))
                .get(0)
                .partition();
        Admin admin = mq.admin();
        admin.configureGroup(group, UnaryOperator.identity());
        admin.reset(group, topic, Instant.MAX);
        assertThat(admin.previewReset(group, topic, Instant.MIN)).isEqualTo(new ResetEffect(5, 0));
        assertThat(admin.previewReset(group, partition, 2)).isEqualTo(new ResetEffect(3, 0));
        assertThat(admin.lag(group, topic).messages()).isZero();

        assertThat(admin.reset(group, partition, 2)).isEqualTo(new ResetEffect(3, 0));
        assertThat(admin.lag(group, topic).messages()).isEqualTo(3);
        assertThat(admin.previewReset(group, topic, Instant.MAX)).isEqualTo(new ResetEffect(0, 3));
        assertRejected(() -> admin.reset(group, partition, 6), "offset: 6");
    }

    @Test
    void aPauseSkipsNothingForConsumersThatStartAtTheEnd() {
        Admin admin = mq.admin();
        String everyone = group + "-all";
        mq.send(Message.to(topic).body("before"));
        for (String name : List.of(group, everyone)) {
            admin.configureGroup(name, settings -> settings);
            admin.pauseGroup(name);
        }
        List<String> handled = new CopyOnWriteArrayList<>();
        try (Subscription byLease = mq.consumer(group)
                        .startAt(StartAt.LATEST)
                        .on(topic, message -> handled.add("by lease " + message.text()))
                        .start();
                Subscription byOffset = mq.consumer(everyone)
                        .broadcast()
                        .startAt(StartAt.LATEST)
                        .on(topic, message -> handled.add("by offset " + message.text()))
                        .start()) {
            mq.send(Message.to(topic).body("1"));
            byLease.pause();
            byOffset.pause();
            mq.send(Message.to(topic).body("2"));
            admin.resumeGroup(group);
            admin.resumeGroup(everyone);
            byLease.resume();
            byOffset.resume();

            await().untilAsserted(() -> assertThat(handled)
                    .containsExactlyInAnyOrder("by lease 1", "by lease 2", "by offset 1", "by offset 2"));
        }
    }

    @Test
    void aReadOnlyTopicLosesNothingThatTheQueueSendsItself() {
        mq.close();
        mq = PatientSends.of(queue().transactions("shop", prepared -> TransactionChecker.Decision.UNKNOWN)
                .open());
        Admin admin = mq.admin();
        DeadLetterQueue dead = admin.deadLetters(group);
        String failing = mq.send(Message.to(topic).body("redriven")).id();
        var prepared = mq.prepare(Message.to(topic).body("committed"));
        mq.send(Message.to(topic).body("delayed").delay(Duration.ofSeconds(1)));
        admin.configureTopic(topic, settings -> settings.writable(false));

        admin.schedules()
                .put(Schedule.every(
                        group, Duration.ofSeconds(1), Message.to(topic).body("run")));
        Instant rejected = await().until(
                        () -> admin.schedules().list().stream()
                                .filter(status -> status.name().equals(group)
                                        && status.problem().isPresent())
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow()
                .next()
                .getFirst()
                .minusSeconds(1);
        prepared.commit();
        Set<String> handled = new ConcurrentSkipListSet<>();
        AtomicBoolean isRepaired = new AtomicBoolean();
        try (Subscription _ = mq.consumer(group)
                .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                .on(topic, message -> {
                    if (message.text().equals("redriven") && !isRepaired.get()) {
                        throw new IllegalStateException("not yet");
                    }
                    handled.add(message.text() + message.properties().getOrDefault("SCHEDULED_FOR", ""));
                })
                .start()) {
            await().until(() -> dead.unresolved() == 1 && handled.equals(Set.of("committed", "delayed")));
            isRepaired.set(true);
            assertThatThrownBy(() -> dead.redrive(failing, UnaryOperator.identity()))
                    .hasMessageContaining("not writable");
            assertThat(dead.unresolved()).isOne();

            admin.configureTopic(topic, settings -> settings.writable(true));
            dead.redrive(failing, UnaryOperator.identity());

            await().untilAsserted(() -> assertThat(handled).contains("redriven", "run" + rejected));
        } finally {
            admin.schedules().delete(group);
        }
    }

    @Test
    void schedulesKeepTheirMessageAndTiming() {
        Schedules schedules = mq.admin().schedules();
        Message message = Message.to(topic).key("k").tag("t").property("p", "1").body("tick");
        ScheduleStatus status = schedules.put(Schedule.cron("yearly", Schedule.CronForm.UNIX, "0 0 1 1 *", message)
                .timeZone(ZoneId.of("UTC")));
        assertThat(status.timing()).isEqualTo("0 0 1 1 * (unix, UTC)");
        assertThat(status.next()).isNotEmpty();

        String id = schedules.run("yearly").messageId().orElseThrow();
        ReceivedMessage sent = await().until(() -> mq.admin().messages(topic).find(id), Optional::isPresent)
                .orElseThrow();
        assertThat(List.of(sent.text(), sent.keys(), sent.tag()))
                .containsExactly("tick", List.of("k"), Optional.of("t"));
        assertThat(sent.properties()).containsEntry("p", "1");
        assertThat(schedules.pause("yearly").paused()).isTrue();
        assertThat(schedules.delete("yearly").sent()).isEqualTo(1);
        assertRejected(() -> schedules.resume("yearly"), "yearly");
    }
}
