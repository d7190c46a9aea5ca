package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.DataFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class RoundTest {
    private static Round random(Random random) {
        List<Round.Part> parts = new ArrayList<>();
        for (int shard = random.nextInt(4); shard >= 0; shard--) {
            byte[] entries = new byte[random.nextInt(200)];
            random.nextBytes(entries);
            long begin = random.nextLong(1L << 50);
            parts.add(new Round.Part(
                    random.nextLong(),
                    begin,
                    begin + random.nextInt(200),
                    random.nextLong(),
                    random.nextLong(),
                    List.of("", Round.SAME_CLOCK, "1/2/3/4/1").get(random.nextInt(3)),
                    entries));
        }
        return new Round(random.nextBoolean(), DataFormat.CURRENT, "key-" + random.nextInt(), parts);
    }

    @Property(tries = 200)
    void aRoundIsReadAsItWasWrittenAndAnyChangedByteIsCorruption(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        Round round = random(random);
        byte[] bytes = round.encode();
        assertThat(Round.decode("r", bytes)).usingRecursiveComparison().isEqualTo(round);

        bytes[random.nextInt(bytes.length)] ^= (byte) random.nextInt(1, 256);
        assertThatThrownBy(() -> Round.decode("r", bytes)).isInstanceOf(CorruptFileException.class);
    }

    @Property(tries = 500)
    void anyBytesWithAValidChecksumAreARoundOrRejected(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        byte[] valid = random(random).encode();
        byte[] bytes = random.nextBoolean() ? valid : Arrays.copyOf(valid, random.nextInt(5, valid.length + 20));
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        ByteBuffer.wrap(bytes).putInt(bytes.length - 4, BackupPiece.checksum(bytes, bytes.length - 4));
        try {
            assertThat(Round.decode("r", bytes).parts()).isNotEmpty().allMatch(part -> part.end() >= part.begin());
        } catch (IOException rejected) {
            assertThat(rejected)
                    .hasMessageMatching("r is malformed|r: an unknown format.*|the first site has feature level.*");
        }
    }
}
