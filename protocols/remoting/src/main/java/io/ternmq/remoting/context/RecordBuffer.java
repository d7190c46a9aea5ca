package io.ternmq.remoting.context;

import io.netty.buffer.ByteBuf;
import io.ternmq.protocol.message.CompactRecords;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.remoting.connection.RemotingConnection;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Collects the records of a response as they are read. Not thread-safe. */
public final class RecordBuffer implements RecordSink {
    /** Maximum size of one response, unless the first record alone is larger. */
    public static final int BYTES_MAX = 512 * 1024;

    private static final int INITIAL_BYTES_MIN = 1024;
    private static final double USED_SHARE_MIN = 0.4;

    private final ByteBuf bytes;
    private final int bytesMax;
    private final @Nullable CompactRecords compact;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private int end;
    private int lastIndex;
    private int savedBytes;

    /**
     * Allocates the buffer.
     *
     * @param bytesExpected the estimated total size of the records
     */
    public RecordBuffer(RemotingConnection connection, int bytesExpected) {
        this(connection, bytesExpected, null);
    }

    /** @param compact shortens the records; null to keep them as they are stored */
    public RecordBuffer(RemotingConnection connection, int bytesExpected, @Nullable CompactRecords compact) {
        this(connection, bytesExpected, compact, BYTES_MAX);
    }

    /** @param bytesMax the maximum response size, instead of {@link #BYTES_MAX} */
    public RecordBuffer(
            RemotingConnection connection, int bytesExpected, @Nullable CompactRecords compact, int bytesMax) {
        this.bytesMax = bytesMax;
        this.compact = compact;
        this.bytes = connection.allocate(Math.max(INITIAL_BYTES_MIN, Math.min(bytesExpected, BYTES_MAX)));
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (end > 0 && end + length > bytesMax) {
            return false;
        }
        if (end + length > view.capacity()) {
            grow(length);
        }
        lastIndex = end;
        if (compact == null) {
            view.putBytes(end, buffer, index, length);
            end += length;
        } else {
            int written = compact.write(buffer, index, length, view, end);
            end += written;
            savedBytes += length - written;
        }
        return true;
    }

    @Override
    public int savedBytes() {
        return savedBytes;
    }

    /** Like {@link #accept}, but writes the record uncompacted. Later compact records do not refer to it. */
    public boolean acceptInFull(DirectBuffer buffer, int index, int length, long offset) {
        if (compact == null) {
            return accept(buffer, index, length, offset);
        }
        compact.dropReference();
        boolean isAccepted = accept(buffer, index, length, offset);
        compact.dropReference();
        return isAccepted;
    }

    private void grow(int length) {
        buffer().ensureWritable(length);
        ByteBuffer memory = bytes.nioBuffer(0, bytes.capacity());
        view.wrap(memory, memory.position(), memory.remaining());
    }

    /** Overwrites a field in the buffered copy of the last record, which must be uncompacted. */
    public void setInt(int field, int value) {
        bytes.setInt(lastIndex + field, value);
    }

    /**
     * Returns the buffer after the last record has been added. Shrinks a buffer that is much too large, because unused
     * capacity does not count towards the limit on unread responses.
     */
    public ByteBuf finish() {
        return Math.max(end, INITIAL_BYTES_MIN) < bytes.capacity() * USED_SHARE_MIN ? buffer().capacity(end) : buffer();
    }

    /** Returns the records collected so far. The caller must release the buffer. */
    public ByteBuf buffer() {
        return bytes.writerIndex(end);
    }
}
