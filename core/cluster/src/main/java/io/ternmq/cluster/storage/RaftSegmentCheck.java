package io.ternmq.cluster.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/**
 * Distinguishes corruption in a Raft log segment from a torn tail. In both cases Ratis truncates the segment at the
 * first invalid entry. That is correct only for a torn tail, because a torn entry was never acknowledged. An entry
 * consists of a varint length, a protobuf message and the CRC-32C of both.
 */
final class RaftSegmentCheck {
    /**
     * The protobuf tag of field 1, the term, as a varint. Every entry begins with this tag, because protobuf omits
     * only fields that are 0 and a term is never 0.
     */
    private static final int TERM_TAG = 8;

    private static final int INDEX_TAG = 16;

    /**
     * A segment's file name. It contains the segment's first index and, unless the segment is still open, its last
     * index.
     */
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");

    private RaftSegmentCheck() {}

    /** Returns whether an entry that was once completely written is invalid or missing. */
    static boolean isCorrupt(Path segment) throws IOException {
        Matcher name = NAME.matcher(segment.getFileName().toString());
        if (!name.matches()) {
            throw new IOException(segment + " (expected: the name of a Raft log segment)");
        }
        byte[] bytes = Files.readAllBytes(segment);
        long firstIndex = Long.parseLong(name.group(1));
        long nextIndex = firstIndex;
        int offset = SegmentedRaftLogFormat.getHeaderLength();
        for (int size = entrySize(bytes, offset, nextIndex); size > 0; size = entrySize(bytes, offset, nextIndex)) {
            offset += size;
            nextIndex++;
        }
        if (nextIndex > firstIndex && !hasHeader(bytes)) {
            return true;
        }
        if (name.group(2) != null) {
            return nextIndex != Long.parseLong(name.group(2)) + 1;
        }
        for (int later = offset + 1; later < bytes.length; later++) {
            if (entrySize(bytes, later, nextIndex + 1) > 0) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasHeader(byte[] bytes) {
        int length = SegmentedRaftLogFormat.getHeaderLength();
        return SegmentedRaftLogFormat.matchHeader(bytes, 0, length) == length;
    }

    /** @return the size of the valid entry at the offset; 0 when there is none with at least that index */
    private static int entrySize(byte[] bytes, int offset, long indexMin) {
        int varintEnd = offset;
        while (varintEnd < bytes.length && varintEnd - offset < Integer.BYTES && bytes[varintEnd] < 0) {
            varintEnd++;
        }
        if (varintEnd + 1 >= bytes.length || bytes[varintEnd + 1] != TERM_TAG) {
            return 0;
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
            long checked = (long) in.readUInt32() + in.getTotalBytesRead();
            if (checked <= 0 || checked + Integer.BYTES > bytes.length - offset || in.readTag() != TERM_TAG) {
                return 0;
            }
            long unusedTerm = in.readUInt64();
            long index = in.readTag() == INDEX_TAG ? in.readUInt64() : 0; // protobuf omits a field whose value is 0
            if (index < indexMin || index > indexMin + bytes.length) {
                return 0;
            }
            var crc = new CRC32C();
            crc.update(bytes, offset, (int) checked);
            return ByteBuffer.wrap(bytes).getInt(offset + (int) checked) == (int) crc.getValue()
                    ? (int) checked + Integer.BYTES
                    : 0;
        } catch (IOException notAnEntry) {
            return 0;
        }
    }
}
