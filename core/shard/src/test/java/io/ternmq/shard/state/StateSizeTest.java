package io.ternmq.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.send.ProducerSequence;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.state.StateValue;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.FeatureLevelRaised;
import io.ternmq.shard.record.GroupDeleted;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.ProducerBatchStored;
import io.ternmq.shard.record.ProducersExpired;
import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import io.ternmq.shard.record.StateChanged;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares what state is charged with what it takes, at the sizes that a heap of 256 MB must hold. */
@Tag("soak")
@Isolated("measures the heap of this process")
class StateSizeTest {
    private static final String TOPIC = "prod.shop.order-events.v1";
    private static final long BUDGET_BYTES = 140L << 20;
    private static final int SLICE_BYTES_MAX = 1 << 20;

    private static final StateEffects NO_EFFECTS = new StateEffects() {
        @Override
        public void dropQueues(int[] queueNos, long position) {}

        @Override
        public void trim(long position) {}
    };

    private ShardState state = new ShardState(NO_EFFECTS);

    StateSizeTest() {
        state.apply(new FeatureLevelRaised(FeatureLevel.NEWEST), 0);
    }

    /** Kafka holds about 750,000 such pairs in the same heap. */
    @Test
    void producersWithOneBatchTakeAboutHalfAsMuch() {
        for (int pair = 0; pair < 800_000; pair++) {
            var sequence = new ProducerSequence(pair / 1_000, 0, 0);
            state.apply(new ProducerBatchStored(TOPIC, pair % 1_000, sequence, 1, pair, pair), 0);
        }
        long chargedBytes = state.transactionBytes();

        assertThat(measureAndDropState()).isBetween(chargedBytes * 8 / 10, chargedBytes);
        assertThat(chargedBytes * 4 / 3).isLessThan(available(MemoryUse.TRANSACTIONS));
    }

    @Test
    void theProducersOfOneTopicAreChargedWhatTheyTakeAndFitSmallSlices() {
        for (int producer = 0; producer < 800; producer++) {
            for (int batch = 0; batch < 5 * 250; batch++) {
                var sequence = new ProducerSequence(producer, 0, batch % 5);
                state.apply(new ProducerBatchStored(TOPIC, batch / 5, sequence, 1, batch, producer), 0);
            }
        }
        long chargedBytes = state.transactionBytes();
        ShardState restored = restore();

        assertThat(measureAndDropState()).isBetween(chargedBytes * 8 / 10, chargedBytes);
        assertThat(chargedBytes * 4 / 3)
                .as("with the share of transactions")
                .isLessThan(available(MemoryUse.TRANSACTIONS));
        assertThat(restored.transactionBytes()).isEqualTo(chargedBytes);
        assertThat(Objects.requireNonNull(restored.producers().get(249, 799)).batches())
                .extracting(ProducerBatchStored::baseOffset)
                .containsExactly(1245L, 1246L, 1247L, 1248L, 1249L);

        restored.apply(new ProducersExpired(600), 0);

        assertThat(restored.transactionBytes()).isLessThan(chargedBytes * 3 / 10);
        assertThat(restored.producers().all().count()).isEqualTo(200 * 250);
        assertThat(restored.producers().get(249, 599)).isNull();
        assertThat(restored.producers().get(249, 600)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({"250, 1, 2000", "100, 500, 10", "20000, 1, 1"})
    void offsetsWithLeaderEpochsAreChargedWhatTheyTake(int groups, int topics, int partitions) {
        for (int i = 0; i < groups * topics; i++) {
            String group = "group-" + i / topics;
            String topic = TOPIC + i % topics;
            List<CommittedOffset> offsets = IntStream.range(0, partitions)
                    .mapToObj(queueId -> new CommittedOffset(group, topic, queueId, 42, 3))
                    .toList();
            state.apply(new OffsetsCommitted(offsets), 0);
        }
        long chargedBytes = state.metadataBytes();
        ShardState restored = restore();

        assertThat(measureAndDropState()).isBetween(chargedBytes * 7 / 10, chargedBytes);
        assertThat(chargedBytes).isLessThan(available(MemoryUse.METADATA) / 2);
        assertThat(restored.metadataBytes()).isEqualTo(chargedBytes);
        assertThat(restored.progress().leaderEpoch("group-7", TOPIC + 0, partitions - 1))
                .isEqualTo(3);
    }

    @Test
    void aLargeTableFitsSmallSlicesAndMayChangeWhileTheyAreWritten() {
        StateType<String> type = StateType.of(StateKind.GROUP_MEMBER, String.class);
        StateValue value = type.encode("x".repeat(20));
        for (int i = 0; i < 250_000; i++) {
            state.apply(
                    new StateChanged(
                            type.key("group-" + i % 1_000, "member-" + i).id(), value),
                    0);
        }
        assertThat(state.settings().isFull()).isFalse();

        var restored = new ShardState(NO_EFFECTS);
        List<ControlRecord> changes = new ArrayList<>();
        for (int slice = 0, count = state.sliceCount(); slice < count; slice++) {
            var out = new RecordOutput();
            state.writeSlice(slice, count, out);
            assertThat(out.length()).isLessThan(SLICE_BYTES_MAX);
            restored.restoreSlice(slice, new RecordInput(out.toBytes()), slice);
            changes.add(
                    slice % 10 == 0
                            ? new GroupDeleted("group-" + slice / 10)
                            : new StateChanged(
                                    type.key("group-" + slice % 100, "new-" + slice)
                                            .id(),
                                    value));
            state.apply(changes.get(slice), slice);
        }
        for (int position = 0; position < changes.size(); position++) {
            restored.apply(changes.get(position), position);
        }

        assertThat(restored.table().ids(type.kind()).equals(state.table().ids(type.kind())))
                .isTrue();
        assertThat(restored.metadataBytes()).isEqualTo(state.metadataBytes());
    }

    private ShardState restore() {
        var restored = new ShardState(NO_EFFECTS);
        int count = state.sliceCount();
        for (int slice = 0; slice < count; slice++) {
            var out = new RecordOutput();
            state.writeSlice(slice, count, out);
            assertThat(out.length()).isLessThan(SLICE_BYTES_MAX);
            restored.restoreSlice(slice, new RecordInput(out.toBytes()), 0);
        }
        return restored;
    }

    private static long available(MemoryUse use) {
        return new MemoryBudget(BUDGET_BYTES).open(() -> 0).availableBytes(use);
    }

    private long measureAndDropState() {
        var empty = new ShardState(NO_EFFECTS);
        long before = liveBytes();
        state = empty;
        return before - liveBytes();
    }

    /** The serial collector, which runs the tests, leaves some garbage in place in three of four full collections. */
    private static long liveBytes() {
        long bytes = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            bytes = Math.min(
                    bytes,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
        return bytes;
    }
}
