package io.ternmq.log.recovery;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.TestRecords;
import java.util.List;
import org.agrona.DirectBuffer;

/** Records what a dump visits. */
public record RecordingDumpVisitor(List<String> seen) implements LogDump.Visitor {
    @Override
    public boolean entry(LogDump.Entry entry) {
        return seen.add("entry " + entry.entryIndex());
    }

    @Override
    public boolean message(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        return seen.add("message " + TestRecords.number(buffer, index, length));
    }

    @Override
    public boolean control(LogDump.Row record, DirectBuffer buffer, int index, int length) {
        return seen.add("control " + buffer.getLong(index, BIG_ENDIAN));
    }

    @Override
    public boolean corrupt(long position, long bytes, String reason) {
        return seen.add("damaged");
    }
}
