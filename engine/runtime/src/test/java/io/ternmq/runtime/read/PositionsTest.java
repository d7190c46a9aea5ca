package io.ternmq.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Partition;
import io.ternmq.StartAt;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OffsetRange;
import io.ternmq.runtime.StandInEngine;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** In partitions that have messages 3 to 8, of which 5 was stored a minute before the start. */
class PositionsTest {

    private static final Partition FIRST = new Partition("orders", "a", 0);
    private static final Partition SECOND = new Partition("orders", "b", 0);
    private static final long BEGIN = 3;
    private static final long SINCE_START = 5;
    private static final long END = 9;

    private final Map<Partition, Long> committed = new HashMap<>();
    private CompletableFuture<Void> committing = CompletableFuture.completedFuture(null);
    private OffsetRange range = new OffsetRange(BEGIN, END);

    private final StandInEngine engine = new StandInEngine() {
        @Override
        public CompletableFuture<OffsetRange> range(Partition partition) {
            return CompletableFuture.completedFuture(range);
        }

        @Override
        public CompletableFuture<Long> offsetAt(Partition partition, Instant time) {
            return CompletableFuture.completedFuture(time.isBefore(clock().instant()) ? SINCE_START : END);
        }

        @Override
        public CompletableFuture<OptionalLong> committed(String group, Partition partition) {
            Long offset = committed.get(partition);
            return CompletableFuture.completedFuture(offset == null ? OptionalLong.empty() : OptionalLong.of(offset));
        }

        @Override
        public CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
            committed.putAll(offsets);
            return committing;
        }
    };

    @Test
    void startingAtLatestCommitsOffsetsForAllPartitionsImmediately() {
        assertThat(ofMember(StartAt.LATEST).initOffsets("orders", List.of(FIRST, SECOND)))
                .isCompleted();
        assertThat(committed).isEqualTo(Map.of(FIRST, END, SECOND, END));

        range = new OffsetRange(BEGIN, END + 5);
        Positions next = ofMember(StartAt.LATEST);
        assertThat(next.initOffsets("orders", List.of(FIRST, SECOND))).isCompleted();
        assertThat(next.startOffset(SECOND)).isCompletedWithValue(END);
    }

    @Test
    void partitionAddedLaterIsReadFromTheConsumersStartTime() {
        Positions positions = Positions.inMemory(engine, Start.at(StartAt.LATEST));
        assertThat(positions.initOffsets("orders", List.of())).isCompleted();
        assertThat(positions.initOffsets("orders", List.of(FIRST))).isCompleted();
        assertThat(positions.initOffsets("orders", List.of(FIRST, SECOND))).isCompleted();
        assertThat(positions.startOffset(FIRST)).isCompletedWithValue(SINCE_START);
        assertThat(positions.startOffset(SECOND)).isCompletedWithValue(SINCE_START);
    }

    @Test
    void partitionAddedWhileOfflineIsReadFromItsBeginning() {
        committed.put(FIRST, 7L);
        Positions positions = ofMember(StartAt.LATEST);
        CompletableFuture<Void> seen = positions.initOffsets("orders", List.of(FIRST, SECOND));
        engine.scheduled.remove().run();
        assertThat(seen).isCompleted();
        assertThat(committed).isEqualTo(Map.of(FIRST, 7L, SECOND, BEGIN));
    }

    @Test
    void aMemberThatBeginsAtTheSameMomentIsWaitedFor() {
        committed.put(FIRST, END);
        Positions positions = ofMember(StartAt.LATEST);
        CompletableFuture<Void> seen = positions.initOffsets("orders", List.of(FIRST, SECOND));
        assertThat(seen).isNotDone();
        committed.put(SECOND, END);
        engine.scheduled.remove().run();
        assertThat(seen).isCompleted();
        assertThat(positions.startOffset(SECOND)).isCompletedWithValue(END);
    }

    @Test
    void theEarliestIsTheBeginningAtAnyTime() {
        Positions positions = ofMember(StartAt.EARLIEST);
        assertThat(positions.initOffsets("orders", List.of(FIRST))).isCompleted();
        assertThat(positions.startOffset(FIRST)).isCompletedWithValue(BEGIN);
        assertThat(positions.initOffsets("orders", List.of(FIRST, SECOND))).isCompleted();
        assertThat(positions.startOffset(SECOND)).isCompletedWithValue(BEGIN);
    }

    @Test
    void aPartitionThatComesBackGoesOnWhereItWas() {
        Positions positions = Positions.inMemory(engine, Start.at(StartAt.LATEST));
        assertThat(positions.initOffsets("orders", List.of(FIRST))).isCompleted();
        positions.moved(FIRST, 8);
        assertThat(positions.commit()).isCompleted();
        assertThat(positions.initOffsets("orders", List.of())).isCompleted();
        assertThat(positions.initOffsets("orders", List.of(FIRST))).isCompleted();
        assertThat(positions.startOffset(FIRST)).isCompletedWithValue(8L);
    }

    @Test
    void aCommitWaitsForItsResponseAndAFailedOneIsRetried() {
        Positions positions = ofMember(StartAt.EARLIEST);
        committing = new CompletableFuture<>();
        positions.moved(FIRST, 7);
        CompletableFuture<Void> first = positions.commit();
        CompletableFuture<Void> second = positions.commit();
        assertThat(second).isNotDone();

        committing.completeExceptionally(new UnavailableException("gone"));
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
        committing = CompletableFuture.completedFuture(null);
        committed.clear();
        assertThat(positions.commit()).isCompleted();
        assertThat(committed).isEqualTo(Map.of(FIRST, 7L));
    }

    @Test
    void failedCommitOfARevokedPartitionDoesNotRewindAnotherMembersOffset() {
        Positions positions = keepingFailedAfterItWent();
        committed.put(FIRST, END);
        assertThat(positions.commit()).isCompleted();
        assertThat(committed).isEqualTo(Map.of(FIRST, END));
    }

    @Test
    void aFailedCommitIsNotRetriedAfterThePartitionIsReassigned() {
        Positions positions = keepingFailedAfterItWent();
        committed.put(FIRST, END);
        assertThat(positions.startOffset(FIRST)).isCompletedWithValue(END);
        assertThat(positions.commit()).isCompleted();
        assertThat(committed).isEqualTo(Map.of(FIRST, END));
    }

    private Positions keepingFailedAfterItWent() {
        Positions positions = ofMember(StartAt.EARLIEST);
        positions.revoke(FIRST);
        positions.moved(FIRST, 7);
        committing = CompletableFuture.failedFuture(new UnavailableException("gone"));
        assertThat(positions.commit()).isCompletedExceptionally();
        committing = CompletableFuture.completedFuture(null);
        return positions;
    }

    private Positions ofMember(StartAt start) {
        return Positions.ofMember(engine, "billing", Start.at(start));
    }
}
