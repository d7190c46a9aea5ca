package io.ternmq.cluster.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** Gets the bytes of a Raft entry without copying them, if they fill one array. */
final class BackingArray extends ByteOutput {
    private final int size;
    private byte @Nullable [] whole;

    private BackingArray(int size) {
        this.size = size;
    }

    /** Returns the bytes, which the caller must not modify. */
    static byte[] of(ByteString bytes) {
        var output = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return output.whole != null ? output.whole : bytes.toByteArray();
    }

    @Override
    public void writeLazy(byte[] value, int offset, int length) {
        if (length == size && value.length == size) {
            whole = value;
        }
    }

    @Override
    public void writeLazy(ByteBuffer value) {}

    @Override
    public void write(byte value) {}

    @Override
    public void write(byte[] value, int offset, int length) {}

    @Override
    public void write(ByteBuffer value) {}
}
