package io.ternmq.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.ternmq.log.checkpoint.CheckpointInput;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.log.entry.RangeChecksum;
import io.ternmq.log.recovery.LogDump;
import io.ternmq.log.segment.Segment;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.agrona.DirectBuffer;

/** Whatever lies in a data folder: entries, or damage that is told; nothing is read outside of the bytes. */
class FilesFuzzTest {
    private static final int RECORD_COUNT_MASK = 3;

    @FuzzTest(maxDuration = "1m")
    void segmentsFromOutside(byte[] bytes) throws IOException {
        dump(ByteBuffer.wrap(bytes));
    }

    @FuzzTest(maxDuration = "1m")
    void tablesFromOutside(byte[] bytes) throws IOException {
        dump(entry(bytes));
    }

    @FuzzTest(maxDuration = "1m")
    void checkpointsFromOutside(byte[] bytes) throws IOException {
        readCheckpoint(bytes);
    }

    @Property(seed = "1")
    void anyBytes(@ForAll @Size(max = 200) byte[] bytes) throws IOException {
        dump(ByteBuffer.wrap(bytes));
        dump(entry(bytes));
        readCheckpoint(bytes);
    }

    /** An entry whose checksum matches, for only then anybody looks at its table: the first byte says where that begins. */
    private static ByteBuffer entry(byte[] bytes) {
        int total = EntryLayout.HEADER_BYTES + bytes.length;
        int table = bytes.length == 0 ? total : EntryLayout.HEADER_BYTES + (bytes[0] & 0xff) % (bytes.length + 1);
        ByteBuffer entry = ByteBuffer.allocate(total)
                .putInt(EntryLayout.MAGIC, EntryLayout.MAGIC_VALUE)
                .putShort(EntryLayout.FORMAT, (short) EntryLayout.FORMAT_VALUE)
                .putInt(EntryLayout.TOTAL_BYTES, total)
                .putInt(EntryLayout.TABLE_OFFSET, table)
                .putInt(EntryLayout.RECORD_COUNT, bytes.length & RECORD_COUNT_MASK)
                .put(EntryLayout.HEADER_BYTES, bytes);
        int checksum = new RangeChecksum().of(entry, 0, EntryLayout.CHECKSUM, table, total - table);
        return entry.putInt(EntryLayout.CHECKSUM, checksum);
    }

    private static void dump(ByteBuffer segment) throws IOException {
        LogDirectory root = new FaultyDisk(1).root();
        write(root.child(Segment.DIRECTORY), Segment.name(0), segment);
        try (LogDump dump = LogDump.open(root)) {
            dump.visit(0, new Reader());
        }
    }

    private static void readCheckpoint(byte[] bytes) throws IOException {
        LogDirectory root = new FaultyDisk(1).root();
        write(root, "checkpoint-1", ByteBuffer.wrap(bytes));
        try (CheckpointInput input = new CheckpointInput("checkpoint-1", root.open("checkpoint-1", OpenMode.READ))) {
            assertThat(input.read((owner, number, stamp, in) -> {})).isNull();
        }
    }

    private static void write(LogDirectory directory, String name, ByteBuffer bytes) throws IOException {
        try (StorageFile file = directory.open(name, OpenMode.CREATE)) {
            file.write(bytes, 0);
        }
    }

    /** Touches every byte that it is shown. */
    private static final class Reader implements LogDump.Visitor {
        @Override
        public boolean entry(LogDump.Entry entry) {
            return true;
        }

        @Override
        public boolean message(LogDump.Row record, DirectBuffer buffer, int index, int length) {
            buffer.getBytes(index, new byte[length]);
            return true;
        }

        @Override
        public boolean control(LogDump.Row record, DirectBuffer buffer, int index, int length) {
            buffer.getBytes(index, new byte[length]);
            return true;
        }

        @Override
        public boolean corrupt(long position, long bytes, String reason) {
            assertThat(bytes).isPositive();
            return true;
        }
    }
}
