package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RaftLogRetentionTest {
    private static final int MIB = 1024 * 1024;

    private long freeBytes = Long.MAX_VALUE;
    private final RaftLogRetention kept = new RaftLogRetention(() -> freeBytes);

    private void add(long from, long to, int sizeBytes) {
        for (long index = from; index <= to; index++) {
            kept.add(index, sizeBytes);
        }
    }

    @Test
    void keepsAsManySmallBatchesAsItSays() {
        assertThat(kept.purgeableIndex()).isEqualTo(-1);
        add(0, RaftLogRetention.COUNT_MAX - 1, 100);
        assertThat(kept.purgeableIndex()).isEqualTo(-1);
        add(RaftLogRetention.COUNT_MAX, RaftLogRetention.COUNT_MAX + 9, 100);
        assertThat(kept.purgeableIndex()).isEqualTo(9);
    }

    @Test
    void keepsNoMoreBytesThanItSaysButTheNewestBatch() {
        add(0, 99, 2 * MIB);
        assertThat(kept.purgeableIndex()).isEqualTo(99 - RaftLogRetention.BYTES_MAX / MIB / 2);
        kept.add(100, 100 * MIB);
        assertThat(kept.purgeableIndex()).isEqualTo(99);
        add(101, 110, 100);
        assertThat(kept.purgeableIndex()).isEqualTo(100);
    }

    @Test
    void keepsLessAsTheDiskFillsUp() {
        add(0, 99, MIB);
        freeBytes = 10L * RaftLogRetention.FREE_SPACE_DIVISOR * MIB;
        kept.add(100, MIB);
        assertThat(kept.purgeableIndex()).isEqualTo(90);
    }

    @Test
    void beginsAnewWhereTheOrderDoes() {
        add(0, 9, 100);
        kept.add(12, 100); // others are no batches
        assertThat(kept.purgeableIndex()).isEqualTo(-1);
        kept.add(5_000, 100);
        assertThat(kept.purgeableIndex()).isEqualTo(4_999);
        kept.add(4_000, 100);
        assertThat(kept.purgeableIndex()).isEqualTo(3_999);
    }
}
