package io.ternmq.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ProducerBatchesTest {
    private final Random random = new Random(1);
    private final ProducerRows rows = new ProducerRows();
    private final int row = rows.add(7, -3);

    @Test
    void valuesOfAnySizeSurviveTheirRow() {
        for (int i = 0; i < 5_000; i++) {
            var stored = new ProducerBatches();
            stored.epoch = (int) number(Integer.SIZE);
            stored.isTransactional = random.nextBoolean();
            stored.renewedMs = number(47);
            stored.writtenMs = stored.renewedMs - number(40);
            stored.size = 1 + random.nextInt(ProducerBatches.COUNT_MAX);
            for (int age = 0; age < stored.size; age++) {
                stored.firsts[age] = (int) number(Integer.SIZE);
                stored.counts[age] = (int) number(Integer.SIZE);
                stored.baseOffsets[age] = number(Long.SIZE);
            }

            stored.store(rows, row);

            assertThat(text(new ProducerBatches(rows, row))).isEqualTo(text(stored));
            assertThat(rows.find(7, -3)).isEqualTo(row);
        }
    }

    @Test
    void theUsualHistoryHasTheSizeThatIsAdmitted() {
        var stored = new ProducerBatches();
        stored.size = ProducerBatches.COUNT_MAX;
        Arrays.fill(stored.counts, 4_000);
        Arrays.setAll(stored.firsts, age -> 1_000_000_000 - 4_000 * age);
        Arrays.setAll(stored.baseOffsets, age -> (1L << 40) - 1_000_000L * age);

        stored.store(rows, row);

        assertThat(rows.history(row)).hasSize(ProducerBatches.HISTORY_BYTES_MIN);
    }

    /** Returns a signed number of at most this many bits, with small ones as likely as large ones. */
    private long number(int bitsMax) {
        long number = random.nextLong() >> (Long.SIZE - 1 - random.nextInt(bitsMax));
        return random.nextInt(8) == 0 ? number : number & ~(number >> (Long.SIZE - 1));
    }

    private static String text(ProducerBatches batches) {
        return Arrays.deepToString(new Object[] {
            batches.epoch,
            batches.isTransactional,
            batches.writtenMs,
            batches.renewedMs,
            batches.size,
            batches.firsts,
            batches.counts,
            batches.baseOffsets
        });
    }
}
