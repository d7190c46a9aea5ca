package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.state.RetentionHold;
import io.ternmq.shard.transaction.HalfMessageCopier;
import io.ternmq.shard.transaction.TransactionEnd;
import io.ternmq.shard.transaction.TransactionEnd.Verdict;
import io.ternmq.shard.transaction.TransactionSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TransactionTest {
    private static final long TIMEOUT_MS = TransactionSettings.DEFAULT.timeoutMs();
    private static final long INTERVAL_MS = TransactionSettings.DEFAULT.checkIntervalMs();
    private static final int CHECKS_MAX = TransactionSettings.DEFAULT.checksMax();
    private static final TransactionSettings DISCARDING =
            new TransactionSettings(TIMEOUT_MS, INTERVAL_MS, CHECKS_MAX, 100, false);

    /** Small segments that retention takes soon. */
    private static final LogSettings SHORT_LIVED = LogSettings.defaults()
            .withSizes(65_536, 16_384, 4_096)
            .withSpace(new LogSettings.RetentionPolicy(3_600_000, 262_144), 1 << 20)
            .withCheckpoint(new LogSettings.CheckpointInterval(32_768, 3_600_000));

    @TempDir
    private Path folder;

    private ShardFixture shard;

    @BeforeEach
    void openShard() {
        shard = new ShardFixture(() -> DiskDirectory.open(folder), SHORT_LIVED);
        shard.topic("orders", 2);
    }

    @AfterEach
    void closeShard() {
        shard.close();
    }

    @Test
    void committedMessageIsDeliveredOnceWithItsOriginalFields() {
        ShardFixture.Sent half =
                shard.prepare("orders", 1, "paid", Map.of("TAGS", "blue", "KEYS", "k1", "UNIQ_KEY", "U1", "own", "x"));
        assertThat(half.stored).isTrue();
        assertThat(shard.read("orders", 1)).isEmpty();

        assertThat(shard.end(half, Verdict.COMMIT).errorCode).isNull();

        assertThat(shard.read("orders", 1)).containsExactly("paid");
        List<String> seen = shard.read("orders", 1, record -> {
            assertThat(record.sysFlag() & SysFlag.TRANSACTION_MASK).isEqualTo(SysFlag.TRANSACTION_COMMIT);
            assertThat(record.preparedTransactionOffset())
                    .isEqualTo(half.message(0).position());
            Map<String, String> properties = new HashMap<>();
            record.forEachProperty(properties::put);
            assertThat(properties)
                    .containsOnly(
                            Map.entry("TAGS", "blue"),
                            Map.entry("KEYS", "k1"),
                            Map.entry("UNIQ_KEY", "U1"),
                            Map.entry("own", "x"),
                            Map.entry("PGROUP", "producers"),
                            Map.entry("__transactionId__", "U1"));
            return record.topic() + "/" + record.queueId();
        });
        assertThat(seen).containsExactly("orders/1");
    }

    @Test
    void aMessageThatWasRolledBackIsNeverSeen() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        assertThat(shard.end(half, Verdict.ROLL_BACK).errorCode).isNull();

        shard.advance(TIMEOUT_MS + INTERVAL_MS);

        assertThat(shard.read("orders")).isEmpty();
        assertThat(shard.questions).isEmpty();
    }

    @Test
    void endingATransactionNeedsSendPermission() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        for (Verdict verdict : Verdict.values()) {
            assertThat(shard.endAs("payments"::equals, half, verdict).errorCode).isEqualTo(ErrorCode.NOT_PERMITTED);
        }
        assertThat(shard.endAs("orders"::equals, half, Verdict.COMMIT).errorCode)
                .isNull();
        assertThat(shard.read("orders")).containsExactly("paid");
    }

    @Test
    void theFirstDecisionCounts() {
        ShardFixture.Sent committed = shard.prepare("orders", "committed");
        ShardFixture.Sent rolledBack = shard.prepare("orders", "rolled back");
        shard.end(committed, Verdict.COMMIT);
        shard.end(rolledBack, Verdict.ROLL_BACK);

        ShardFixture.Answer<TransactionEnd> contrary = shard.end(committed, Verdict.ROLL_BACK);
        assertThat(contrary.errorCode).isEqualTo(ErrorCode.DECIDED_OTHERWISE);
        assertThat(contrary.detail).contains("committed before");
        assertThat(shard.end(rolledBack, Verdict.COMMIT).errorCode).isEqualTo(ErrorCode.DECIDED_OTHERWISE);
        assertThat(shard.read("orders")).containsExactly("committed");
    }

    @Test
    void theSameDecisionAgainSucceedsAndChangesNothing() {
        ShardFixture.Sent committed = shard.prepare("orders", "committed");
        ShardFixture.Sent rolledBack = shard.prepare("orders", "rolled back");
        for (int i = 0; i < 3; i++) {
            assertThat(shard.end(committed, Verdict.COMMIT).errorCode).isNull();
            assertThat(shard.end(rolledBack, Verdict.ROLL_BACK).errorCode).isNull();
            shard.restart();
        }
        assertThat(shard.read("orders")).containsExactly("committed");
    }

    @Tag("slow")
    @Test
    void ofManyDecisionsTheOldestAreForgotten() {
        ShardFixture.Sent first = shard.prepare("orders", "first");
        shard.end(first, Verdict.ROLL_BACK);
        for (int i = 0; i < 2_000; i++) {
            shard.end(shard.prepare("orders", "later"), Verdict.ROLL_BACK);
        }
        assertThat(shard.end(first, Verdict.ROLL_BACK).errorCode).isIn(null, ErrorCode.UNKNOWN_TRANSACTION);
        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void checksContinueWhileTheProducerReportsTheTransactionAsRunning() {
        ShardFixture.Sent half = shard.prepare("orders", "slow");
        shard.advance(TIMEOUT_MS);
        for (int i = 0; i < 3 * CHECKS_MAX; i++) {
            assertThat(shard.questions).hasSize(i + 1);
            assertThat(shard.end(half, Verdict.WORKING).errorCode).isNull();
            shard.advance(INTERVAL_MS);
        }
        assertThat(shard.end(half, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.end(half, Verdict.WORKING).errorCode).isNull();
        assertThat(shard.read("orders")).containsExactly("slow");
    }

    @Test
    void onlyTheSendersGroupDecidesAndOnlyOnWhatItSent() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        long id = half.message(0).position();
        long offset = half.message(0).queueOffset();

        assertThat(end(id, offset, "others").errorCode).isEqualTo(ErrorCode.UNKNOWN_TRANSACTION);
        assertThat(end(id, offset + 1, "producers").errorCode).isEqualTo(ErrorCode.UNKNOWN_TRANSACTION);
        assertThat(end(id + 1, offset, "producers").errorCode).isEqualTo(ErrorCode.UNKNOWN_TRANSACTION);
        assertThat(shard.read("orders")).isEmpty();
        assertThat(end(id, offset, "producers").errorCode).isNull();
    }

    @Test
    void producersAreAskedAfterTheTimeoutAndThenEachIntervalUntilTheyDecide() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        shard.advance(TIMEOUT_MS - 1);
        assertThat(shard.questions).isEmpty();

        shard.advance(1);
        shard.advance(INTERVAL_MS - 1);
        assertThat(shard.questions).extracting(HalfMessage::checks).containsExactly(1);
        shard.advance(1);
        assertThat(shard.questions).extracting(HalfMessage::checks).containsExactly(1, 2);

        shard.end(half, Verdict.COMMIT);
        shard.advance(INTERVAL_MS);
        assertThat(shard.questions).hasSize(2);
        assertThat(shard.read("orders")).containsExactly("paid");
    }

    @Test
    void aMessageMayAskForMoreTimeThanTheTimeoutAndNotForLess() {
        shard.prepare("orders", 0, "patient", Map.of(PropertyNames.CHECK_IMMUNITY_SECONDS, "60"));
        ShardFixture.Sent hurried =
                shard.prepare("orders", 0, "hurried", Map.of(PropertyNames.CHECK_IMMUNITY_SECONDS, "1"));
        shard.advance(TIMEOUT_MS - 1);
        assertThat(shard.questions).isEmpty();
        shard.advance(1);
        assertThat(shard.questions)
                .extracting(HalfMessage::id)
                .containsExactly(hurried.message(0).position());
        shard.end(hurried, Verdict.ROLL_BACK);
        shard.advance(60_000 - TIMEOUT_MS - 1);
        assertThat(shard.questions).hasSize(1);
        shard.advance(1);
        assertThat(shard.questions).hasSize(2);
    }

    @Test
    void aTransactionCheckCarriesTheOriginalMessage() {
        ShardFixture.Sent half = shard.prepare("orders", 1, "paid", Map.of("UNIQ_KEY", "U1"));
        shard.advance(TIMEOUT_MS);

        MessageRecord question = question(shard.questions.get(0));
        assertThat(question.validate()).isNull();
        assertThat(question.bodyCrcMatches()).isTrue();
        assertThat(question.topic()).isEqualTo("orders");
        assertThat(question.queueId()).isEqualTo(1);
        assertThat(question.position()).isEqualTo(half.message(0).position());
        assertThat(question.property("UNIQ_KEY")).isEqualTo("U1");
        assertThat(question.property("PGROUP")).isEqualTo("producers");
        assertThat(question.property("TRANSACTION_CHECK_TIMES")).isEqualTo("1");
        assertThat(new String(question.body(), StandardCharsets.UTF_8)).isEqualTo("paid");
    }

    @Test
    void byDefaultAnUndecidedTransactionStaysPendingAndIsCheckedLessOften() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        advanceIntervals(CHECKS_MAX + 30);

        assertThat(shard.questions).hasSize(CHECKS_MAX + 3);
        shard.restart();
        assertThat(shard.end(half, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders")).containsExactly("paid");
    }

    @Test
    void atTheLimitTheLargestProducerGroupIsRejectedAndNothingIsGivenUp() {
        shard.shard().transactions().setUndecidedMax(40);
        ShardFixture.Sent billed = shard.prepare("orders", "billed");
        ShardFixture.Sent cart;
        do {
            cart = shard.prepare("orders", 0, "cart", Map.of(PropertyNames.PRODUCER_GROUP, "shop"));
        } while (cart.stored);
        advanceIntervals(CHECKS_MAX + 30);

        assertThat(shard.discards()).isEmpty();
        assertThat(shard.prepare("orders", "new").stored).isTrue();
        assertThat(shard.end(billed, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders")).containsExactly("billed");
    }

    private void advanceIntervals(int count) {
        for (int i = 0; i < count; i++) {
            shard.advance(INTERVAL_MS);
        }
    }

    @Test
    void undecidedTransactionIsAbandonedAndVisibleToOperators() {
        shard.with(DISCARDING);
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        shard.advance(TIMEOUT_MS);
        for (int i = 1; i < CHECKS_MAX; i++) {
            shard.advance(INTERVAL_MS);
        }
        assertThat(shard.questions).hasSize(CHECKS_MAX);
        assertThat(shard.shard().catalog().topic(Names.DISCARDED_HALF_TOPIC)).isNull();

        shard.advance(INTERVAL_MS);

        assertThat(shard.questions).hasSize(CHECKS_MAX);
        assertThat(shard.read(Names.DISCARDED_HALF_TOPIC)).containsExactly("paid");
        assertThat(shard.read(Names.DISCARDED_HALF_TOPIC, 0, record -> record.property(PropertyNames.REAL_TOPIC)))
                .containsExactly("orders");
        assertThat(shard.end(half, Verdict.COMMIT).errorCode).isEqualTo(ErrorCode.DECIDED_OTHERWISE);
        assertThat(shard.read("orders")).isEmpty();
    }

    @Test
    void aRestoredHalfMessageIsNotGivenUpDuringTheHold() {
        shard.with(DISCARDING);
        shard.prepare("orders", "restored");
        long nowMs = shard.clock.time();
        var end = new RetentionHold.RestoredEnd(nowMs, shard.log().endPosition());
        shard.<RetentionHold.RestoredEnd>tell(outcome -> StateCommands.put(RetentionHold.RESTORED, end, outcome));
        shard.<Long>tell(
                outcome -> StateCommands.put(RetentionHold.UNTIL_MS, nowMs + 3L * CHECKS_MAX * INTERVAL_MS, outcome));
        shard.prepare("orders", "new");

        for (int i = 0; i < 3 * CHECKS_MAX; i++) {
            shard.advance(INTERVAL_MS);
        }
        assertThat(shard.read(Names.DISCARDED_HALF_TOPIC)).containsExactly("new");

        for (int i = 0; i <= CHECKS_MAX; i++) {
            shard.advance(INTERVAL_MS);
        }
        assertThat(shard.read(Names.DISCARDED_HALF_TOPIC)).containsExactly("new", "restored");
    }

    @Test
    void aRestartForgetsNeitherTheUndecidedNorHowOftenTheyWereAskedAbout() {
        ShardFixture.Sent undecided = shard.prepare("orders", "undecided");
        ShardFixture.Sent decided = shard.prepare("orders", "decided");
        shard.end(decided, Verdict.COMMIT);
        shard.advance(TIMEOUT_MS);

        shard.restart();
        shard.advance(INTERVAL_MS);

        assertThat(shard.questions).extracting(HalfMessage::checks).containsExactly(1, 2);
        assertThat(shard.end(decided, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.end(undecided, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders")).containsExactly("decided", "undecided");
    }

    @Test
    void afterAStartProducersHaveTimeToComeBack() {
        shard.prepare("orders", "paid");
        shard.stop();
        shard.clock.advance(3_600_000);
        shard.reopenAfterCrash();

        shard.advance(TIMEOUT_MS - 1);
        assertThat(shard.questions).isEmpty();
        shard.advance(1);
        assertThat(shard.questions).hasSize(1);
    }

    @Test
    void manyThatAreDueAreAskedAboutAFewAtATimeAndEachOnce() {
        List<Long> ids = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            ids.add(shard.prepare("orders", "m" + i).message(0).position());
        }
        shard.advance(TIMEOUT_MS);
        assertThat(shard.questions).hasSizeLessThan(100);
        for (int i = 0; i < 10; i++) {
            shard.advance(10);
        }
        assertThat(shard.questions).extracting(HalfMessage::id).containsExactlyElementsOf(ids);
    }

    @Test
    void moreUndecidedThanAreAllowedAreRefusedAndTakenAgainWhenThereAreFewer() {
        shard.with(new TransactionSettings(6_000, 30_000, 15, 2, false));
        shard.prepare("orders", "a");
        ShardFixture.Sent second = shard.prepare("orders", "b");

        assertThat(shard.limitProblems())
                .singleElement()
                .asString()
                .startsWith("pending-transactions: limit nearly reached")
                .endsWith("2 of 2 in use");

        ShardFixture.Sent refused = shard.prepare("orders", "c");

        assertThat(refused.errorCode).isEqualTo(ErrorCode.BUSY);
        assertThat(shard.limitProblems())
                .singleElement()
                .asString()
                .startsWith("pending-transactions: limit reached once");
        shard.end(second, Verdict.ROLL_BACK);
        assertThat(shard.prepare("orders", "d").stored).isTrue();
    }

    @Test
    void aTransactionOfADeletedTopicCannotBeCommitted() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        shard.<Boolean>ask(outcome -> StateCommands.deleteTopic("orders", outcome));
        assertThat(shard.end(half, Verdict.COMMIT).errorCode)
                .isIn(ErrorCode.UNKNOWN_TOPIC, ErrorCode.DECIDED_OTHERWISE);

        shard.topic("orders", 2);
        assertThat(shard.end(half, Verdict.COMMIT).errorCode).isNotNull();
        assertThat(shard.read("orders")).isEmpty();
    }

    @Tag("slow")
    @Test
    void theUndecidedOutliveTheirSegmentAndKeepTheirIds() {
        ShardFixture.Sent first = shard.prepare("orders", 0, "first", Map.of("UNIQ_KEY", "U1"));
        ShardFixture.Sent second = shard.prepare("orders", 1, "second", Map.of());
        ShardFixture.Sent decided = shard.prepare("orders", "decided");
        shard.end(decided, Verdict.ROLL_BACK);

        outlive(first.message(0).position());
        assertThat(shard.end(second, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders", 1)).containsExactly("second");

        shard.restart();
        outlive(shard.shard().stats().committedPosition());
        shard.questions.clear();
        shard.advance(INTERVAL_MS);
        HalfMessage asked = shard.questions.get(0);
        assertThat(asked.id()).isEqualTo(first.message(0).position());
        assertThat(question(asked).position()).isEqualTo(asked.id());
        assertThat(shard.<Long>ask(outcome -> StateCommands.locateHalfMessage(asked.id(), outcome)))
                .isEqualTo(asked.position())
                .isNotEqualTo(asked.id());

        assertThat(shard.end(first, Verdict.COMMIT).errorCode).isNull();
        assertThat(shard.read("orders", 0)).contains("first");
        assertThat(shard.events).isEmpty();
    }

    /** Sends until retention has taken the position. */
    private void outlive(long position) {
        shard.topic("filler", 1);
        for (int i = 0; shard.shard().stats().startPosition() <= position; i++) {
            assertThat(i).as("rounds of filling").isLessThan(200);
            for (int sent = 0; sent < 16; sent++) {
                shard.send("filler", "x".repeat(2_000));
            }
            shard.maintain();
            shard.advance(1_000);
        }
    }

    private ShardFixture.Answer<TransactionEnd> end(long id, long offset, String group) {
        TransactionEnd end = new TransactionEnd(id, offset, group, Verdict.COMMIT);
        return shard.tell(outcome -> shard.shard().transactions().end(end, outcome));
    }

    private MessageRecord question(HalfMessage half) {
        try (ReadScratch scratch = new ReadScratch()) {
            HalfMessageCopier.CheckRequest checkRequest =
                    new HalfMessageCopier(shard.shard().reader(), scratch).checkRequest(half);
            return Objects.requireNonNull(checkRequest).message();
        }
    }

    @Test
    void relocationIsRepeatedAfterAFailedCommand() {
        ShardFixture.Sent half = shard.prepare("orders", "paid");
        long before = shard.shard().stats().committedPosition();
        Relocator relocator = shard.shard().transactions().relocatorFrom(0);

        assertThat(relocator.relocate(before, this::executeAndFail)).isFalse();
        assertThat(relocator.relocate(before, this::execute)).isFalse();
        assertThat(relocator.relocate(before, this::execute)).isTrue();

        long id = half.message(0).position();
        assertThat(shard.<Long>ask(outcome -> StateCommands.locateHalfMessage(id, outcome)))
                .isGreaterThanOrEqualTo(before);
    }

    private void execute(Command command) {
        shard.<Boolean>ask(outcome -> StateCommand.write(outcome, decision -> {
            command.decide(decision);
            return true;
        }));
    }

    private void executeAndFail(Command command) {
        ShardFixture.Answer<Boolean> failed = shard.tell(outcome -> StateCommand.write(outcome, decision -> {
            command.decide(decision);
            throw new IllegalStateException("a fault behind the last copy");
        }));
        command.reject(Objects.requireNonNull(failed.errorCode), failed.detail);
    }
}
