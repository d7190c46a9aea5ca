package io.ternmq.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.AllocationStrategies;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Filter;
import io.ternmq.Partition;
import io.ternmq.Retry;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.OpenOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A member that reads partitions of its own, on an engine and threads that the test plays. */
class SharedPartitionsTest {

    private static final Partition FIRST = new Partition("orders", "a", 0);
    private static final Partition SECOND = new Partition("orders", "a", 1);
    private static final String DEAD_LETTERS = "%DLQ%billing";

    private final PlayedEngine engine = new PlayedEngine();
    private final TernMQ mq = EngineMQ.of(engine, OpenOptions.NONE);
    /** What handlers' executor was given and the test runs. */
    private final Queue<Runnable> threads = new ArrayDeque<>();

    private final List<Long> handled = new ArrayList<>();
    private final List<Long> failing = new ArrayList<>();

    @Test
    void offsetStaysUntilTheFailedMessageIsSentBack() {
        failing.add(1L);
        start(FIRST);
        engine.give(FIRST, 0, 3, 3);
        runAll();
        assertThat(handled).containsExactly(0L, 1L, 2L);
        assertThat(engine.sendingBack).hasSize(1);
        engine.turnClock();
        assertThat(engine.committed).doesNotContainKey(FIRST);
        assertThat(engine.reads).doesNotContainKey(FIRST);

        engine.sendingBack.remove().complete(null);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(3);
        engine.turnClock();
        assertThat(engine.committed).containsEntry(FIRST, 3L);
    }

    @Test
    void failedSendBackIsRetried() {
        failing.add(0L);
        start(FIRST);
        engine.give(FIRST, 0, 1, 1);
        runAll();
        for (int i = 0; i < 3; i++) {
            engine.sendingBack.remove().completeExceptionally(new UnavailableException("gone"));
            assertThat(engine.sendingBack).isEmpty();
            engine.turnClock();
            assertThat(engine.committed).doesNotContainKey(FIRST);
            assertThat(engine.sendingBack).hasSize(1);
        }
        engine.sendingBack.remove().complete(null);
        engine.turnClock();
        assertThat(engine.committed).containsEntry(FIRST, 1L);
        assertThat(handled).containsExactly(0L);
    }

    @Test
    void closingDuringASendBackLeavesTheMessageUncommitted() {
        failing.add(1L);
        Subscription member = start(FIRST);
        engine.give(FIRST, 0, 3, 3);
        runAll();
        engine.sendingBack.remove().completeExceptionally(new UnavailableException("gone"));
        assertThat(member.close(Duration.ofSeconds(5))).isTrue();
        assertThat(engine.committed).containsEntry(FIRST, 1L);
        engine.turnClock();
        assertThat(engine.sendingBack).isEmpty();
    }

    @Test
    void prefetchedMessagesAreNotHandledAfterClose() {
        Subscription member = start(FIRST);
        engine.give(FIRST, 0, 3, 3);
        assertThat(member.close(Duration.ofSeconds(5))).isTrue();
        runAll();
        assertThat(handled).isEmpty();
        engine.turnClock();
        assertThat(engine.committed).doesNotContainKey(FIRST);
    }

    @Test
    void offsetAdvancesPastFilteredMessages() {
        start(FIRST);
        engine.give(FIRST, 0, 0, 7);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(7);
        engine.turnClock();
        assertThat(engine.committed).containsEntry(FIRST, 7L);
        engine.committed.clear();
        engine.give(FIRST, 7, 0, 7);
        engine.turnClock();
        assertThat(engine.committed).isEmpty();
    }

    @Test
    void aTopicHasAsManyHandlersAsWasSaidHoweverManyPartitions() {
        start(FIRST, SECOND);
        engine.give(FIRST, 0, 4, 4);
        engine.give(SECOND, 0, 4, 4);
        assertThat(threads).hasSize(2);
        runAll();
        assertThat(handled).hasSize(8);
    }

    @Test
    void messagesRejectedByTheExecutorAreTriedAgainLater() {
        var isFull = new AtomicBoolean(true);
        engine.partitions(CompletableFuture.completedFuture(List.of(FIRST)));
        builder()
                .executor(task -> {
                    if (isFull.get()) {
                        throw new RejectedExecutionException("full");
                    }
                    threads.add(task);
                })
                .start();
        engine.give(FIRST, 0, 2, 2);
        engine.turnClock();
        assertThat(engine.sendingBack).isEmpty();
        assertThat(engine.reads).doesNotContainKey(FIRST);
        assertThat(engine.committed).doesNotContainKey(FIRST);

        isFull.set(false);
        engine.turnClock();
        runAll();
        assertThat(handled).containsExactlyInAnyOrder(0L, 1L);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(2);
    }

    @Test
    void resetAppliesOnceRunningHandlersFinish() {
        failing.add(1L);
        start(FIRST, SECOND);
        engine.give(FIRST, 0, 2, 2);
        runAll();
        engine.reset(Map.of(FIRST, 10L));
        assertThat(engine.reads).doesNotContainKey(FIRST);

        engine.sendingBack.remove().complete(null);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(10);
        assertThat(engine.reads.get(SECOND).request().offset()).isZero();
        assertThat(engine.committed).containsEntry(FIRST, 10L);
    }

    @Test
    void ofSeveralResetsTheLastOneCounts() {
        failing.add(0L);
        start(FIRST);
        engine.give(FIRST, 0, 1, 1);
        runAll();
        engine.reset(Map.of(FIRST, 10L));
        engine.reset(Map.of(FIRST, 5L, SECOND, 7L));
        engine.sendingBack.remove().complete(null);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(5);
        assertThat(engine.committed).isEqualTo(Map.of(FIRST, 5L));
    }

    @Test
    void aPartitionThatComesBackIsReadOnlyWhenItsFormerHandlersAreThrough() {
        List<Partition> mine = new ArrayList<>(List.of(FIRST));
        startWithOneThatTakesLong(mine);
        for (int i = 0; i < 2; i++) {
            mine.clear();
            engine.turnClock();
            mine.add(FIRST);
            engine.turnClock();
            assertThat(engine.reads).doesNotContainKey(FIRST);
        }
        engine.sendingBack.remove().complete(null);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(1);
    }

    @Test
    void partitionsAreAddedThoughAnotherOnesFormerHandlersTakeTheirTime() {
        List<Partition> mine = new ArrayList<>(List.of(FIRST));
        startWithOneThatTakesLong(mine);
        mine.clear();
        engine.turnClock();
        mine.add(FIRST);
        engine.turnClock();
        mine.add(SECOND);
        engine.turnClock();
        assertThat(engine.reads).containsOnlyKeys(SECOND);
    }

    @Test
    void failedCommitOfARevokedPartitionIsRetried() {
        List<Partition> mine = new ArrayList<>(List.of(FIRST, SECOND));
        Subscription member = startWith(mine);
        engine.give(FIRST, 0, 3, 3);
        runAll();
        CompletableFuture<Void> away = new CompletableFuture<>();
        engine.committing = away;
        mine.remove(FIRST);
        engine.turnClock();
        away.completeExceptionally(new UnavailableException("gone"));
        engine.committing = CompletableFuture.completedFuture(null);
        engine.give(SECOND, 0, 2, 2);
        runAll();
        assertThat(member.close(Duration.ofSeconds(5))).isTrue();
        assertThat(engine.committed).isEqualTo(Map.of(FIRST, 3L, SECOND, 2L));
    }

    @Test
    void slowHandlerDoesNotRewindTheNextOwnersOffset() {
        List<Partition> mine = new ArrayList<>(List.of(FIRST));
        startWithOneThatTakesLong(mine);
        mine.clear();
        engine.turnClock();
        engine.committed.put(FIRST, 9000L);

        engine.sendingBack.remove().complete(null);
        engine.turnClock();
        assertThat(engine.committed).containsEntry(FIRST, 9000L);
    }

    @Test
    void aHandlerThatFinishesAfterItsMemberLeftDoesNotCommit() {
        Subscription member = startWithOneThatTakesLong(List.of(FIRST));
        assertThat(member.close(Duration.ZERO)).isFalse();
        engine.committed.put(FIRST, 9000L);

        engine.sendingBack.remove().complete(null);
        assertThat(engine.committed).containsEntry(FIRST, 9000L);
    }

    @Test
    void aPartitionThatComesBackCanBeResetToWhatAnotherMemberHandled() {
        List<Partition> mine = new ArrayList<>(List.of(FIRST));
        startWithOneThatTakesLong(mine);
        mine.clear();
        engine.turnClock();
        engine.committed.put(FIRST, 9000L);
        mine.add(FIRST);
        engine.turnClock();

        engine.reset(Map.of(FIRST, 5L));
        engine.sendingBack.remove().complete(null);
        assertThat(engine.reads.get(FIRST).request().offset()).isEqualTo(5);
        assertThat(engine.committed).containsEntry(FIRST, 5L);
    }

    /** The first message of {@link #FIRST} is done once it is sent back, which the test completes. */
    private Subscription startWithOneThatTakesLong(List<Partition> mine) {
        failing.add(0L);
        Subscription member = startWith(mine);
        engine.give(FIRST, 0, 1, 1);
        runAll();
        return member;
    }

    /** @param mine which partitions are the member's; may change */
    private Subscription startWith(List<Partition> mine) {
        engine.partitions(CompletableFuture.completedFuture(List.of(FIRST, SECOND)));
        return builder()
                .allocate((member, members, all) ->
                        all.stream().filter(mine::contains).toList())
                .executor(threads::add)
                .start();
    }

    @Test
    void aDeadLetterThatComesBackReachesTheHandlerOfDeadLetters() {
        Partition retries = new Partition("%RETRY%fixing", "a", 0);
        List<String> topics = new ArrayList<>();
        engine.partitions(CompletableFuture.completedFuture(List.of(retries)));
        mq.consumer("fixing")
                .on("refunds", message -> topics.add("refunds"))
                .on(DEAD_LETTERS, message -> topics.add(DEAD_LETTERS))
                .allocate(AllocationStrategies.average())
                .executor(threads::add)
                .start();
        engine.give(retries, FIRST, 0, 1, 1);
        runAll();
        assertThat(topics).containsExactly(DEAD_LETTERS);
    }

    private Subscription start(Partition... partitions) {
        engine.partitions(CompletableFuture.completedFuture(List.of(partitions)));
        return builder().executor(threads::add).start();
    }

    private ConsumerBuilder builder() {
        return mq.consumer("billing")
                .on("orders", Filter.all(), message -> {
                    handled.add(message.offset());
                    if (failing.contains(message.offset())) {
                        throw new IllegalStateException("as the test says");
                    }
                })
                .allocate(AllocationStrategies.average())
                .concurrency(2)
                .retry(Retry.every(Duration.ofSeconds(1)));
    }

    private void runAll() {
        for (Runnable next = threads.poll(); next != null; next = threads.poll()) {
            next.run();
        }
    }
}
