package io.ternmq.cluster.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments are written by Ratis itself, so a change of its format shows here. */
@Tag("slow")
class RaftSegmentCheckTest {
    private static final int ENTRIES = 5;
    private static final int PREALLOCATED_BYTES = 4_096;

    @TempDir
    private Path directory;

    private int lastEntryBegin;

    private byte[] segment(long firstIndex) throws IOException {
        Path file = directory.resolve("written");
        var random = new Random(firstIndex);
        try (var out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, 1 << 20, PREALLOCATED_BYTES, ByteBuffer.allocateDirect(PREALLOCATED_BYTES))) {
            int end = 8;
            for (int i = 0; i < ENTRIES; i++) {
                byte[] data = new byte[1 + random.nextInt(200)];
                random.nextBytes(data);
                LogEntryProto entry = LogEntryProto.newBuilder()
                        .setTerm(1 + i / 2)
                        .setIndex(firstIndex + i)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
                        .build();
                out.write(entry);
                lastEntryBegin = end;
                end += entry.getSerializedSize() + (entry.getSerializedSize() < 128 ? 1 : 2) + Integer.BYTES;
            }
        }
        return Files.readAllBytes(file);
    }

    private boolean isCorrupt(String name, byte[] bytes) throws IOException {
        return RaftSegmentCheck.isCorrupt(Files.write(directory.resolve(name), bytes));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void aTornTailIsNotCorruption(long firstIndex) throws IOException {
        byte[] whole = segment(firstIndex);
        for (int length = 0; length <= whole.length; length++) {
            byte[] torn = Arrays.copyOf(whole, length);
            assertThat(isCorrupt("log_inprogress_" + firstIndex, torn))
                    .as("cut at %d", length)
                    .isFalse();
            assertThat(isCorrupt("log_inprogress_" + firstIndex, Arrays.copyOf(torn, PREALLOCATED_BYTES)))
                    .as("zeros from %d", length)
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000_000})
    void aFlippedBitIsCorruptionUnlessItIsInTheLastEntryOfTheOpenSegment(long firstIndex) throws IOException {
        byte[] whole = segment(firstIndex);
        String closed = "log_" + firstIndex + "-" + (firstIndex + ENTRIES - 1);
        assertThat(isCorrupt(closed, whole)).isFalse();
        for (int at = 0; at < whole.length; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << at % 8);
            assertThat(isCorrupt(closed, flipped)).as("closed, byte %d", at).isTrue();
            assertThat(isCorrupt("log_inprogress_" + firstIndex, flipped))
                    .as("open, byte %d", at)
                    .isEqualTo(at < lastEntryBegin);
        }
    }
}
