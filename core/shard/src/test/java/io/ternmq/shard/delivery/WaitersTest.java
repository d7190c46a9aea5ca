package io.ternmq.shard.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.command.AwaitMessages;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.PollOutcome;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WaitersTest {
    private static final long START_MS = 1_000_000;
    private final Waiters waiters = new Waiters(MemoryBudget.ofHeap().open(() -> 0));

    @Test
    void messageWakesTheWaitersOfItsQueueOnce() {
        AwaitMessages one = wait(7, null, 15_000);
        AwaitMessages other = wait(8, null, 15_000);

        waiters.messageAppended(7, 0, true);
        waiters.messageAppended(7, 0, true);

        assertThat(ready()).containsExactly(one);
        assertThat(waiters.count()).isEqualTo(1);
        assertThat(other.isAbandoned()).isFalse();
    }

    @Test
    void messageWithAnotherTagWakesNoWaiter() {
        AwaitMessages one = wait(7, new int[] {11, 12}, 15_000);

        waiters.messageAppended(7, 13, true);
        assertThat(ready()).isEmpty();

        waiters.messageAppended(7, 12, true);
        assertThat(ready()).containsExactly(one);
    }

    @Test
    void theDeadlineEndsTheWaitAndNotEarlier() {
        AwaitMessages one = wait(7, null, 15_000);

        waiters.expire(START_MS + 14_000);
        assertThat(ready()).isEmpty();
        for (long ms = 14_000; ms <= 15_200; ms += Deadlines.TICK_MS) {
            waiters.expire(START_MS + ms);
        }

        assertThat(ready()).containsExactly(one);
        assertThat(waiters.count()).isZero();
        waiters.messageAppended(7, 0, true);
        assertThat(ready()).isEmpty();
    }

    @Test
    void aLongIdleTimeDoesNotDelayTheNextDeadline() {
        long laterMs = START_MS + 86_400_000;
        waiters.expire(laterMs);
        AwaitMessages one = waiter(7, null, laterMs + 100);
        waiters.add(one);

        waiters.expire(laterMs + 64);
        waiters.expire(laterMs + 128);
        waiters.expire(laterMs + 192);
        waiters.expire(laterMs + 256);

        assertThat(ready()).containsExactly(one);
    }

    /** One tick with a fifth of all who may wait gave each of 512 ticks the same room: 268 MB. */
    @Test
    void memoryIsChargedPerWaiterEvenWithOneSharedDeadline() {
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();

        for (int i = 0; i < 40_000; i++) {
            wait(i % 100, null, 15_000);
        }

        assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(40_000 * 1_000L);
        waiters.expire(START_MS + 15_000);
        assertThat(ready()).isNotEmpty();
    }

    @Test
    void waitersOfARemovedQueueAreNotified() {
        AwaitMessages one = wait(7, null, 15_000);
        waiters.wakeAll(7);
        assertThat(ready()).containsExactly(one);
    }

    @Test
    void closingNotifiesAllWaiters() {
        AwaitMessages one = wait(7, null, 15_000);
        AwaitMessages two = wait(7, new int[] {1}, 20_000);
        waiters.wakeAll();
        assertThat(ready()).containsExactlyInAnyOrder(one, two);
    }

    @ParameterizedTest
    @ValueSource(strings = {"message", "deadline", "dropped queue", "close"})
    void aWaiterOnSeveralQueuesWakesOnceAndLeavesAllOfThem(String cause) {
        var several = waiter(List.of(7, 8, 9), START_MS + 100);
        waiters.add(several);

        switch (cause) {
            case "message" -> waiters.messageAppended(8, 0, true);
            case "deadline" -> LongStream.range(0, 300).forEach(ms -> waiters.expire(START_MS + ms));
            case "dropped queue" -> waiters.wakeAll(9);
            default -> waiters.wakeAll();
        }
        assertThat(ready()).containsExactly(several);

        AwaitMessages later = wait(9, null, 15_000);
        List.of(7, 8, 9).forEach(queueNo -> waiters.messageAppended(queueNo, 0, true));
        waiters.expire(START_MS + 1_000);
        assertThat(ready()).containsExactly(later);
        assertThat(waiters.count()).isZero();
        assertThat(waiters.heapBytes()).isZero();
    }

    private AwaitMessages wait(int queueNo, int[] tagHashes, long forMs) {
        AwaitMessages waiter = waiter(queueNo, tagHashes, START_MS + forMs);
        waiters.add(waiter);
        return waiter;
    }

    private List<Command> ready() {
        List<Command> ready = new ArrayList<>();
        waiters.drainReady(ready::add);
        return ready;
    }

    private static AwaitMessages waiter(int queueNo, int[] tagHashes, long deadlineMs) {
        return new AwaitMessages(queueNo, 0, tagHashes, deadlineMs, new Ignored());
    }

    private static AwaitMessages waiter(List<Integer> queueNos, long deadlineMs) {
        return new AwaitMessages(
                queueNos.stream()
                        .map(queueNo -> new AwaitMessages.Unread(queueNo, 0))
                        .toList(),
                false,
                deadlineMs,
                new Ignored());
    }

    private static final class Ignored implements PollOutcome<Boolean> {
        @Override
        public void onCommitted(Boolean isDone) {}

        @Override
        public void onRejected(ErrorCode reason, String detail) {}
    }
}
