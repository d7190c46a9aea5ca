package io.ternmq.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.log.DataFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class StandbyFilesFuzzTest {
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

    @Property(tries = 5_000)
    void anyBytesWithAValidChecksumAreARoundOrRejected(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        byte[] valid = random(random).encode();
        byte[] bytes = random.nextBoolean() ? valid : Arrays.copyOf(valid, random.nextInt(5, valid.length + 20));
        mutate(bytes, random);
        ByteBuffer.wrap(bytes).putInt(bytes.length - 4, BackupPiece.checksum(bytes, bytes.length - 4));
        try {
            Round round = Round.decode("r", bytes);
            assertThat(round.parts()).isNotEmpty().allMatch(part -> part.end() >= part.begin());
            assertThat(round.continues(round.ends())).isTrue();
            assertThat(Round.decode("r", round.encode()).ends()).isEqualTo(round.ends());
        } catch (IOException rejected) {
            assertThat(rejected)
                    .hasMessageMatching("r is malformed|r: an unknown format.*|the first site has feature level.*");
        }
    }

    @Property(tries = 5_000)
    void anyBytesAreAUsableFenceOrCorrupt(@ForAll long seed) throws IOException {
        var random = new Random(seed);
        String id = new UUID(random.nextLong(), random.nextLong()).toString();
        var first = new BackupHistory(random.nextLong(), "");
        var next = new BackupHistory(first.clusterId(), random.nextInt(2, 1_000) + ":" + id);
        var valid = new Fence("none", first.name(), id.replace("-", ""), next.name());
        assertThat(Fence.parse(valid.text())).isEqualTo(valid);

        byte[] bytes = valid.text().getBytes(StandardCharsets.ISO_8859_1);
        bytes = random.nextInt(4) > 0 ? bytes : Arrays.copyOf(bytes, random.nextInt(1, bytes.length + 20));
        mutate(bytes, random);
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        try {
            Fence fence = Fence.parse(text);
            assertThat(fence.text()).isEqualTo(text);
            assertThat(fence.successor()).matches("[0-9a-f]{32}");
            for (String history : List.of(fence.history(), fence.successorHistory())) {
                assertThat(BackupHistory.timelineOf(history)).isNotNegative();
                assertThat(history).startsWith(HexFormat.of().toHexDigits(BackupHistory.clusterIdOf(history)));
            }
        } catch (CorruptFileException rejected) {
            assertThat(text).isNotEqualTo(valid.text());
        }
    }

    /** Prefers the bytes that make lengths extreme, and those that separate the parts of a text. */
    private static void mutate(byte[] bytes, Random random) {
        byte[] special = {0, -1, Byte.MAX_VALUE, Byte.MIN_VALUE, ' ', '-', '/', '9', 'z'};
        for (int count = random.nextInt(1, 4); count > 0; count--) {
            bytes[random.nextInt(bytes.length)] =
                    random.nextBoolean() ? special[random.nextInt(special.length)] : (byte) random.nextInt();
        }
    }
}
