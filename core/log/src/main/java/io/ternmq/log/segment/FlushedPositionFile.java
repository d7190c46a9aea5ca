package io.ternmq.log.segment;

import static java.nio.ByteOrder.BIG_ENDIAN;

import io.ternmq.log.entry.RangeChecksum;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The file {@code durable}, which stores the position up to which the log is known to be fsynced. Two slots are
 * written alternately, each after an fsync of the log, so any slot that survives a crash is a safe lower bound. The
 * file itself is only fsynced periodically, so it may lag after a power failure.
 * <pre>
 *   0 and 4096
 *   +-------+-------+----------+----------+----------+----------+
 *   | magic | format| sequence |  log id  | position | CRC-32C  |
 *   |   4   |   4   |    8     |    8     |    8     |    4     |
 *   +-------+-------+----------+----------+----------+----------+
 * </pre>
 */
public final class FlushedPositionFile implements AutoCloseable {
    public static final String NAME = "durable";

    private static final int MAGIC_VALUE = 0x54454455; // "TEDU"
    private static final int FORMAT_VALUE = 1;
    private static final int SEQUENCE = 8;
    private static final int LOG_ID = 16;
    private static final int POSITION = 24;
    private static final int CHECKSUM = 32;
    private static final int SLOT_BYTES = 36;
    private static final int SLOT_DISTANCE = 4096;

    private final StorageFile file;
    private final RangeChecksum checksum = new RangeChecksum();
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(SLOT_BYTES);
    private final UnsafeBuffer slot = new UnsafeBuffer(bytes);
    private boolean isKnown;
    private final boolean existed;
    private long sequence;
    private long logId;
    private long position;
    private boolean fsynced = true;

    private FlushedPositionFile(StorageFile file, boolean existed) {
        this.file = file;
        this.existed = existed;
    }

    /** Opens or creates the file and reads it. The position is unknown if neither slot is valid. */
    public static FlushedPositionFile open(LogDirectory directory) throws IOException {
        boolean exists = directory.list().contains(NAME);
        FlushedPositionFile positionFile =
                new FlushedPositionFile(directory.open(NAME, exists ? OpenMode.WRITE : OpenMode.CREATE), exists);
        positionFile.readSlot(0);
        positionFile.readSlot(SLOT_DISTANCE);
        if (!exists) {
            directory.fsync();
        }
        return positionFile;
    }

    private void readSlot(long at) {
        if (!loadSlot(at)
                || slot.getInt(0, BIG_ENDIAN) != MAGIC_VALUE
                || slot.getInt(CHECKSUM, BIG_ENDIAN) != checksum.of(bytes, 0, CHECKSUM)
                || slot.getLong(SEQUENCE, BIG_ENDIAN) <= sequence) {
            return;
        }
        isKnown = true;
        sequence = slot.getLong(SEQUENCE, BIG_ENDIAN);
        logId = slot.getLong(LOG_ID, BIG_ENDIAN);
        position = slot.getLong(POSITION, BIG_ENDIAN);
    }

    /** An unreadable slot counts as absent, which is safe because the position is only a lower bound. */
    private boolean loadSlot(long at) {
        try {
            return file.read(bytes.clear(), at) == SLOT_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the file existed but had no valid slot: it was truncated, corrupt or never written. */
    public synchronized boolean isUnreadable() {
        return existed && !isKnown;
    }

    public synchronized boolean isKnown() {
        return isKnown;
    }

    public synchronized long logId() {
        return logId;
    }

    public synchronized long position() {
        return position;
    }

    /** Records that the log has been fsynced up to the position. */
    public synchronized void record(long newLogId, long newPosition) throws IOException {
        sequence++;
        slot.putInt(0, MAGIC_VALUE, BIG_ENDIAN);
        slot.putInt(Integer.BYTES, FORMAT_VALUE, BIG_ENDIAN);
        slot.putLong(SEQUENCE, sequence, BIG_ENDIAN);
        slot.putLong(LOG_ID, newLogId, BIG_ENDIAN);
        slot.putLong(POSITION, newPosition, BIG_ENDIAN);
        slot.putInt(CHECKSUM, checksum.of(bytes, 0, CHECKSUM), BIG_ENDIAN);
        file.write(bytes.clear(), (sequence & 1) * SLOT_DISTANCE);
        isKnown = true;
        logId = newLogId;
        position = newPosition;
        fsynced = false;
    }

    /** Returns whether there was anything to fsync. */
    public boolean fsync() throws IOException {
        synchronized (this) {
            if (fsynced) {
                return false;
            }
            fsynced = true;
        }
        file.fsync();
        return true;
    }

    @Override
    public void close() throws IOException {
        fsync();
        file.close();
    }
}
