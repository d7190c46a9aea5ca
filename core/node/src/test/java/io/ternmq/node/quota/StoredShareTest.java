package io.ternmq.node.quota;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.util.ArrayDeque;
import java.util.Random;
import org.junit.jupiter.api.Test;

class StoredShareTest {
    private static final int MESSAGE_BYTES = 100;

    /** The user sends at a varying rate into a topic that others share, and retention keeps the last 10,000 offsets. */
    @Test
    void theEstimateFollowsRetentionInBoundedSpace() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var ownOffsets = new ArrayDeque<Long>();
            StoredShare share = StoredShare.EMPTY;
            long end = 0;
            for (int round = 0; round < 500; round++) {
                long from = end;
                long bytes = 0;
                double ownShare = round / 50 % 2 == 0 ? 0.9 : 0.3;
                for (int left = 1 + random.nextInt(200); left > 0; left--, end++) {
                    if (random.nextDouble() < ownShare) {
                        ownOffsets.add(end);
                        bytes += MESSAGE_BYTES;
                    }
                }
                long begin = Math.max(0, end - 10_000);
                while (!ownOffsets.isEmpty() && ownOffsets.element() < begin) {
                    ownOffsets.remove();
                }

                share = share.trimmed(begin, end).plus(new StoredShare.SentSpan(from, end, bytes));

                assertThat(share.spans()).hasSizeLessThanOrEqualTo(StoredShare.SPANS_MAX);
                assertThat(share.bytesWithin(begin, end))
                        .as("seed %d, round %d", seed, round)
                        .isCloseTo((long) ownOffsets.size() * MESSAGE_BYTES, withinPercentage(5));
            }
            assertThat(share.trimmed(end, end)).as("after a purge").isEqualTo(StoredShare.EMPTY);
        }
    }
}
