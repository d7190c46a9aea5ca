package io.ternmq.remoting.context;

import io.netty.buffer.ByteBuf;
import io.ternmq.log.RecordSink;
import io.ternmq.remoting.connection.RemotingConnection;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Collects raw records as they are read, to send them unchanged. Not thread-safe. */
public final class RecordBuffer implements RecordSink {
    /** Maximum size of one response, unless the first record alone is larger. */
    public static final int BYTES_MAX = 512 * 1024;

    private static final int INITIAL_BYTES_MIN = 1024;

    private final ByteBuf bytes;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private int end;
    private int lastIndex;

    /**
     * Allocates the buffer.
     *
     * @param connection the connection that will send the records
     * @param bytesExpected the estimated total size of the records
     */
    public RecordBuffer(RemotingConnection connection, int bytesExpected) {
        this.bytes = connection.allocate(Math.max(INITIAL_BYTES_MIN, Math.min(bytesExpected, BYTES_MAX)));
    }

    @Override
    public boolean accept(DirectBuffer buffer, int index, int length, long offset) {
        if (end > 0 && end + length > BYTES_MAX) {
            return false;
        }
        if (end + length > view.capacity()) {
            grow(length);
        }
        view.putBytes(end, buffer, index, length);
        lastIndex = end;
        end += length;
 bytes.writerIndex(end);
 return true;
    }

    private void grow(int length) {
        bytes.ensureWritable(length);
        ByteBuffer memory = bytes.nioBuffer(0, bytes.capacity());
        view.wrap(memory, memory.position(), memory.remaining());
    }

    /** Overwrites a field in the buffered copy of the last record. */
    public void setInt(int field, int value) {
        bytes.setInt(lastIndex + field, value);
    }

    /** Returns the collected records. The caller must release the buffer. */
    public ByteBuf buffer() {
        return bytes;
    }
}
