package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.BatchSize;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PrefetchBudgetTest {

    private static final int HANDLED = 16;
    private static final int LEAST = 2 * HANDLED;

    private long nowNs = -1;
    private final PrefetchBudget budget =
            new PrefetchBudget(HANDLED, BatchSize.upTo(1), PrefetchBudget.ADAPTIVE_MAX, nowNs);

    @Test
    void asManyAsHandlersMayHaveAndAsManyAgainAreHeldAtFirst() {
        assertThat(room()).isEqualTo(LEAST);
    }

    @Test
    void moreIsTakenOnceHalfIsFree() {
        budget.add(LEAST, 0);
        assertThat(room()).isZero();
        assertThat(budget.remove(HANDLED - 1)).isEqualTo(HANDLED + 1);
        assertThat(room()).isZero();
        assertThat(budget.remove(1)).isEqualTo(HANDLED);

        assertThat(room()).isEqualTo(HANDLED);
    }

    @Test
    void asManyAsWereDoneInATenthOfASecondAreHeldBesides() {
        handle(100, 10);
        assertThat(room()).isEqualTo(LEAST + 1_000);
        handle(10, 100);
        assertThat(room()).isEqualTo(LEAST + 10);
    }

    @Test
    void speedIsNotMeasuredOverMoments() {
        handle(100, 9);
        assertThat(room()).isEqualTo(LEAST);
    }

    @Test
    void aBurstIsMeasuredOnceItHasRefilledTheBudgetSeveralTimes() {
        handle(4 * LEAST, 8);

        assertThat(room()).isEqualTo(LEAST + 1_600);
    }

    @Test
    void howeverQuickHandlersAreThereIsABound() {
        handle(1_000_000, 10);
        assertThat(room()).isEqualTo(LEAST + PrefetchBudget.ADAPTIVE_MAX);
    }

    @Test
    void spareMessagesAreLimitedForAnyNumberOfHandlers() {
        assertThat(new PrefetchBudget(10_000, BatchSize.upTo(1), PrefetchBudget.ADAPTIVE_MAX, 0).available(0))
                .isEqualTo(10_000 + PrefetchBudget.SPARE_MAX);
    }

    @Test
    void thousandsOfHandlersAreRefilledBeforeOneIsIdle() {
        assertThat(new PrefetchBudget(10_000, BatchSize.upTo(1), PrefetchBudget.ADAPTIVE_MAX, 0).refillCount())
                .isEqualTo(10_000 + PrefetchBudget.SPARE_MAX / 2);
    }

    @Test
    void nothingIsReceivedWhileTheHeldMessagesTakeAQuarterOfTheHeap() {
        budget.add(1, PrefetchBudget.HELD_BYTES_MAX);
        assertThat(room()).isZero();
        budget.removeBytes(1);
        assertThat(room()).isEqualTo(LEAST - 1);
    }

    @Test
    void whileTooManyBytesAreHeldNoneComesBecauseHandlersAreQuick() {
        budget.add(1, PrefetchBudget.BYTES_MAX);
        handle(100, 10);
        assertThat(room()).isEqualTo(LEAST - 1);
        budget.removeBytes(1);
        assertThat(room()).isEqualTo(LEAST - 1 + 1_000);
    }

    @Test
    void inOrderNoneIsTakenAheadBecauseHandlersAreQuick() {
        PrefetchBudget still = new PrefetchBudget(HANDLED, BatchSize.upTo(1), 0, 0);
        still.add(1_000, 0);
        assertThat(still.remove(1_000)).isZero();
        assertThat(still.available(TimeUnit.MILLISECONDS.toNanos(10))).isEqualTo(LEAST);
        assertThat(still.isEmpty()).isTrue();
    }

    @Test
    void messagesThatTakeLongerThanACheckIntervalAreASurplus() {
        budget.add(2_000, 0);
        budget.startCheck(nowNs);

        handle(2_000, 1_000);
        assertThat(budget.surplus(nowNs)).isZero();

        handle(1_000, 1_000);
        assertThat(budget.surplus(nowNs)).isEqualTo(2_000 - LEAST - 100);
    }

    @Test
    void theTimeBeforeACheckStartsDoesNotLowerThePace() {
        handle(1, 60_000);
        budget.add(2_000, 0);
        budget.startCheck(nowNs);
        handle(2_000, 1_000);

        assertThat(budget.surplus(nowNs)).isZero();
    }

    @Test
    void aFairGroupHoldsOnlyWhatKeepsItsHandlersBusy() {
        handle(100, 10);
        budget.onReceived(LEAST, 1, true);
        assertThat(room()).as("there was no backlog").isEqualTo(LEAST);
        assertThat(budget.refillCount()).isEqualTo(HANDLED + HANDLED / 2);

        receiveFairly(50);
        assertThat(budget.limit()).as("the handlers were idle each time").isEqualTo(LEAST + 1_000);

        budget.limitPerKey(1, HANDLED, 4_000_000);
        assertThat(room()).as("all messages have one key").isEqualTo(LEAST + HANDLED);

        budget.add(HANDLED, 0);
        receiveFairly(50);
        assertThat(budget.limit()).as("the handlers were busy each time").isEqualTo(LEAST);
    }

    @Test
    void aFairGroupKeepsItsPrefetchWhileSeveralKeysShareIt() {
        handle(100, 10);
        receiveFairly(50);
        budget.limitPerKey(8, HANDLED, 4_000_000);

        budget.add(HANDLED, 0);
        receiveFairly(50);

        assertThat(budget.limit()).isEqualTo(LEAST + 8 * HANDLED);
    }

    private void receiveFairly(int times) {
        for (int i = 0; i < times; i++) {
            budget.onReceived(room(), room(), true);
        }
    }

    private void handle(int count, long ms) {
        budget.add(count, 0);
        var _ = budget.remove(count);
        nowNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private int room() {
        return budget.available(nowNs);
    }
}
