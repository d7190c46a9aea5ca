package io.ternmq.backup;

import io.ternmq.log.DataFormat;
import io.ternmq.log.entry.EntryLayout;
import io.ternmq.shard.ClockHistory;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The entries that all shards have added since the previous round. A continuous backup is a numbered series of them.
 * Big-endian; a text is a length of four bytes and UTF-8:
 *
 * <pre>
 *   "TRND" 4 · version 1 · is complete 1 · data format 4 · key fingerprint · shards 4
 *   for each shard: log id 8 · begin 8 · cut 8 · time 8 · checksum 8 · clock · length 4 · entries
 *   CRC-32C 4, of everything before it
 * </pre>
 *
 * @param isComplete whether the rounds up to this one reach each part's cut. A backlog takes several rounds, of which
 *     only the last is complete. A complete round without entries is a heartbeat.
 * @param parts by shard number
 */
public record Round(boolean isComplete, int dataFormat, String keyFingerprint, List<Part> parts) {
    /** The target size. Only a larger entry exceeds it. */
    static final int BYTES = 4 * 1024 * 1024;

    static final int BYTES_MAX = BackupPiece.BYTES_MAX;
    /** Stands for the clock of the previous round. */
    static final String SAME_CLOCK = "=";

    private static final int MAGIC = 0x54524E44;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 4 * Integer.BYTES + 2;
    private static final int PART_HEADER_BYTES = 5 * Long.BYTES + 2 * Integer.BYTES;

    /**
     * One shard's entries.
     *
     * @param cut where the log is of one moment with shard 0. What follows is for the {@link ConsistentCut}.
     * @param timeMs the log time of the cut
     * @param checksum that of the entry before {@link #end}, or -1 if it is unknown
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Part(long logId, long begin, long cut, long timeMs, long checksum, String clock, byte[] entries) {
        public long end() {
            return begin + entries.length;
        }
    }

    /** Where a shard's next round begins. */
    public record Cursor(long logId, long position, long checksum) {}

    public List<Cursor> ends() {
        return parts.stream()
                .map(part -> new Cursor(part.logId, part.end(), part.checksum))
                .toList();
    }

    /** Returns whether a reader can apply all entries up to here without a later round. */
    public boolean isSettled() {
        return isComplete && parts.stream().allMatch(part -> part.cut >= part.end());
    }

    /** Returns the log time until which a complete round and those before it have everything. */
    public long timeMs() {
        return parts.get(0).timeMs;
    }

    /** Returns the log time of the oldest entry; {@link Long#MAX_VALUE} without one. */
    long firstEntryMs() {
        return parts.stream()
                .filter(part -> part.entries.length >= EntryLayout.HEADER_BYTES)
                .mapToLong(part -> ByteBuffer.wrap(part.entries).getLong(EntryLayout.TIME))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the round by which a {@link WriterClaim} continues this one. It adds and completes nothing. */
    Round claim() {
        List<Part> empty = parts.stream()
                .map(part ->
                        new Part(part.logId, part.end(), part.cut, part.timeMs, part.checksum, SAME_CLOCK, new byte[0]))
                .toList();
        return new Round(false, dataFormat, keyFingerprint, empty);
    }

    public boolean isClaim() {
        return !isComplete && isEmpty();
    }

    /** Returns whether this round ends later than the logs, in any shard. */
    public boolean hasMoreThan(List<Cursor> ends) {
        return !endsAfter(ends).equals(ends);
    }

    /** Returns where logs with these ends end once they have this round. */
    public List<Cursor> endsAfter(List<Cursor> ends) {
        List<Cursor> own = ends();
        List<Cursor> after = new ArrayList<>(ends);
        for (int shard = 0; shard < own.size(); shard++) {
            if (shard == after.size()) {
                after.add(own.get(shard));
            } else if (own.get(shard).position > after.get(shard).position) {
                after.set(shard, own.get(shard));
            }
        }
        return List.copyOf(after);
    }

    public boolean isEmpty() {
        return parts.stream().allMatch(part -> part.entries.length == 0);
    }

    /** Returns whether logs with these ends lack nothing before this round. A shard that they lack is empty. */
    public boolean continues(List<Cursor> ends) {
        return IntStream.range(0, parts.size()).allMatch(shard -> continues(shard, ends));
    }

    private boolean continues(int shard, List<Cursor> ends) {
        Part part = parts.get(shard);
        return shard < ends.size()
                ? part.logId == ends.get(shard).logId && part.begin <= ends.get(shard).position
                : part.begin == 0;
    }

    public byte[] encode() {
        int length = HEADER_BYTES + utf8(keyFingerprint).length;
        for (Part part : parts) {
            length += PART_HEADER_BYTES + utf8(part.clock).length + part.entries.length;
        }
        ByteBuffer out = ByteBuffer.allocate(length + Integer.BYTES);
        out.putInt(MAGIC).put((byte) VERSION).put((byte) (isComplete ? 1 : 0)).putInt(dataFormat);
        write(out, utf8(keyFingerprint));
        out.putInt(parts.size());
        for (Part part : parts) {
            for (long number : new long[] {part.logId, part.begin, part.cut, part.timeMs, part.checksum}) {
                out.putLong(number);
            }
            write(out, utf8(part.clock));
            write(out, part.entries);
        }
        return out.putInt(BackupPiece.checksum(out.array(), length)).array();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void write(ByteBuffer out, byte[] bytes) {
        out.putInt(bytes.length).put(bytes);
    }

    /**
     * @throws CorruptFileException if the bytes are no round
     * @throws IOException if a newer version has written it
     */
    public static Round decode(String name, byte[] bytes) throws IOException {
        int length = bytes.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != BackupPiece.checksum(bytes, length)) {
            throw new CorruptFileException(name + " is corrupt");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
        try {
            require(in.getInt() == MAGIC);
            if (in.get() != VERSION) {
                throw new IOException(name + ": an unknown format (a newer TernMQ wrote it)");
            }
            boolean isComplete = in.get() != 0;
            int dataFormat = in.getInt();
            String keyFingerprint = new String(read(in), StandardCharsets.UTF_8);
            List<Part> parts = new ArrayList<>();
            for (int left = in.getInt(); left > 0; left--) {
                parts.add(readPart(in));
            }
            require(!parts.isEmpty() && !in.hasRemaining());
            return new Round(isComplete, dataFormat, keyFingerprint, parts).requireSupported();
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new CorruptFileException(name + " is malformed");
        }
    }

    Round requireSupported() throws IOException {
        if (dataFormat > DataFormat.CURRENT) {
            throw new IOException("the first site has feature level " + DataFormat.levelOf(dataFormat)
                    + " (expected: at most " + DataFormat.levelOf(DataFormat.CURRENT) + "; use a tern as new as it)");
        }
        return this;
    }

    private static Part readPart(ByteBuffer in) {
        var part = new Part(
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                new String(read(in), StandardCharsets.UTF_8),
                read(in));
        require(part.begin >= 0 && part.end() >= 0 && part.cut >= 0);
        if (!part.clock.equals(SAME_CLOCK)) {
            var _ = ClockHistory.parse(part.clock);
        }
        return part;
    }

    private static byte[] read(ByteBuffer in) {
        int length = in.getInt();
        require(length >= 0 && length <= in.remaining());
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new IllegalArgumentException();
        }
    }
}
