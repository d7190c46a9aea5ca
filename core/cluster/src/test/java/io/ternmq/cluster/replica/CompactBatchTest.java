package io.ternmq.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CompactBatchTest {
    private static final int SEEDS = 2_000;

    private final BatchCompactor compactor = new BatchCompactor();
    private final CompactBatch batches = new CompactBatch();

    @Test
    void smallMessagesWithRandomBodiesTakeHalfTheSpace() {
        byte[] plain = SampleBatches.plain(1, 1_000);
        byte[] compact = SampleBatches.compact(1, 1_000);

        assertThat(compact.length).isLessThan(plain.length / 2);
        assertThat(CompactBatch.expandedBytes(compact)).isEqualTo(plain.length);
        assertThat(batches.expand(compact)).isEqualTo(ByteBuffer.wrap(plain));
    }

    @Test
    void theStoredFormatIsReadAsDocumented() {
        byte[] stored = HexFormat.of()
                .parseHex("0000000000000003" + "54455243" + "00000015" // term, magic, size
                        + "08" + "0102030405060708" + "03" + "08" // 8 literal bytes, 3 words at a distance of 8
                        + "00000002" + "0a0b0c0d" + "00000000" // two blocks
                        + "01" + "ff" + "00");

        assertThat(batches.expand(stored))
                .isEqualTo(ByteBuffer.wrap(HexFormat.of()
                        .parseHex("0000000000000003" + "0102030405060708" + "010203040a0b0c0d" + "01020304" + "ff")));
    }

    @Test
    void fewOrLargeMessagesAreNotWorthIt() {
        var random = new Random(1);

        assertThat(BatchCompactor.isWorthwhile(SampleBatches.entry(random, 10, 100, 0)))
                .isTrue();
        assertThat(BatchCompactor.isWorthwhile(SampleBatches.entry(random, 1, 100, 0)))
                .isFalse();
        assertThat(BatchCompactor.isWorthwhile(SampleBatches.entry(random, 10, 1_024, 0)))
                .isFalse();
        assertThat(BatchCompactor.isWorthwhile(ByteBuffer.allocate(0))).isFalse();
    }

    @Test
    void aPartOfABatchIsNeverTakenForCompactWhateverAMessageContains() {
        byte[] lookalike = SampleBatches.compact(1, 10);

        for (byte[] part : BatchParts.split(lookalike, 100)) {
            assertThat(batches.expand(part)).isEqualTo(ByteBuffer.wrap(part));
        }
    }

    @Test
    void anyEntriesExpandToTheSameBytesEvenIfTheirLayoutIsBroken() {
        int compactCount = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new Random(seed);
            ByteBuffer entries = randomEntries(random);
            for (int i = seed % 2 * random.nextInt(30); i > 0; i--) {
                int at = entries.position() + random.nextInt(Math.min(entries.remaining(), 50 << random.nextInt(9)));
                entries.put(at, (byte) random.nextInt());
            }
            ByteBuffer check = ByteBuffer.allocate(random.nextInt(2) * StateCheck.BYTES);
            random.nextBytes(check.array());
            byte[] plain = SampleBatches.frame(seed, entries, check);

            boolean unused = BatchCompactor.isWorthwhile(entries);
            byte[] compact = compactor.compact(seed, entries, check);

            assertThat(SampleBatches.frame(seed, entries, check)).isEqualTo(plain);
            if (compact != null) {
                compactCount++;
                assertThat(compact.length).as("seed %d", seed).isLessThan(plain.length);
                assertThat(batches.expand(compact)).as("seed %d", seed).isEqualTo(ByteBuffer.wrap(plain));
            }
        }
        assertThat(compactCount).isGreaterThan(SEEDS / 2);
    }

    private static ByteBuffer randomEntries(Random random) {
        int begin = random.nextInt(9);
        ByteBuffer entries = ByteBuffer.allocate(128 * 1024).position(begin);
        for (int i = random.nextInt(3); i >= 0; i--) {
            entries.put(SampleBatches.entry(
                    random, 1 + random.nextInt(20), random.nextInt(300), random.nextInt(2) * random.nextInt(200)));
        }
        return entries.flip().position(begin);
    }

    @Test
    void aMalformedBatchIsRejectedOrHasItsStatedSize() {
        byte[] valid = SampleBatches.compact(1, 6);
        for (int seed = 0; seed < 5 * SEEDS; seed++) {
            var random = new Random(seed);
            byte[] broken = valid.clone();
            for (int i = random.nextInt(4); i >= 0; i--) {
                broken[random.nextInt(broken.length)] = (byte) random.nextInt();
            }
            try {
                assertThat(batches.expand(broken).remaining())
                        .as("seed %d", seed)
                        .isEqualTo(CompactBatch.expandedBytes(broken));
            } catch (IllegalArgumentException rejected) {
                assertThat(rejected).as("seed %d", seed).hasMessageStartingWith("compact batch: ");
            }
        }
    }

    @Test
    void aTruncatedBatchIsRejected() {
        byte[] valid = SampleBatches.compact(1, 6);
        int emptyRunBytes = 2;
        for (int bytes = CompactBatch.HEADER_BYTES; bytes < valid.length - 2 * emptyRunBytes; bytes++) {
            byte[] truncated = Arrays.copyOf(valid, bytes);
            assertThatIllegalArgumentException().isThrownBy(() -> batches.expand(truncated));
        }
    }
}
