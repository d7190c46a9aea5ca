package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cluster.replica.EventQueue.Applied;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchPartsTest {
    private static final int PART_BYTES = 10;

    private final BatchParts parts = new BatchParts();

    @Test
    void aBatchIsWholeAgainWithItsLastPart() {
        byte[] batch = batch(3, 25);
        List<byte[]> cut = BatchParts.split(batch, PART_BYTES);
        assertThat(cut).hasSize(3);
        assertThat(parts.join(3, 7, cut.get(0))).isNull();
        assertThat(parts.join(3, 8, cut.get(1))).isNull();
        assertWhole(parts.join(3, 9, cut.get(2)), 3, 9, batch);
    }

    @Test
    void aSmallBatchIsOnePart() {
        byte[] batch = batch(3, PART_BYTES);
        assertThat(BatchParts.split(batch, PART_BYTES)).containsExactly(batch);
        assertWhole(parts.join(3, 7, batch), 3, 7, batch);
    }

    @Test
    void partsWhoseLeaderLostTheLeadAreForgotten() {
        List<byte[]> lost = BatchParts.split(batch(3, 25), PART_BYTES);
        byte[] next = batch(4, 15);
        List<byte[]> cut = BatchParts.split(next, PART_BYTES);
        assertThat(parts.join(3, 7, lost.get(0))).isNull();
        assertThat(parts.join(4, 8, cut.get(0))).isNull();
        assertThat(parts.join(4, 9, lost.get(1))).isNull(); // ordered too late
        assertWhole(parts.join(4, 10, cut.get(1)), 4, 10, next);
    }

    @Test
    void aPartWithoutThoseBeforeItIsReported() {
        List<byte[]> cut = BatchParts.split(batch(3, 25), PART_BYTES);
        assertThatThrownBy(() -> parts.join(3, 7, cut.get(1))).hasMessageContaining("batch 7");
    }

    private static void assertWhole(Applied joined, long term, long index, byte[] batch) {
        assertThat(joined.term()).isEqualTo(term);
        assertThat(joined.index()).isEqualTo(index);
        assertThat(joined.frame()).isEqualTo(batch);
    }

    private static byte[] batch(long term, int contentBytes) {
        ByteBuffer batch =
                ByteBuffer.allocate(Replica.FRAME_HEADER_BYTES + contentBytes).putLong(term);
        while (batch.hasRemaining()) {
            batch.put((byte) batch.position());
        }
        return batch.array();
    }
}
