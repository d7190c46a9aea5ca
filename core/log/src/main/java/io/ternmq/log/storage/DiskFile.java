package io.ternmq.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/** A file in the real file system. */
final class DiskFile implements StorageFile {
    private final FileChannel channel;
    private final DiskCalls calls;

    DiskFile(FileChannel channel, DiskCalls calls) {
        this.calls = calls;
        this.channel = channel;
    }

    @Override
    public int read(ByteBuffer dst, long at) throws IOException {
        int begin = dst.position();
        DiskCalls.Generation joined = calls.beginCall();
        try {
            while (dst.hasRemaining()) {
                if (channel.read(dst, at + dst.position() - begin) < 0) {
                    break;
                }
            }
        } finally {
            joined.endCall();
        }
        return dst.position() - begin;
    }

    @Override
    public void write(ByteBuffer src, long at) throws IOException {
        int begin = src.position();
        DiskCalls.Generation joined = calls.beginCall();
        try {
            while (src.hasRemaining()) {
                channel.write(src, at + src.position() - begin);
            }
        } finally {
            joined.endCall();
        }
    }

    @Override
    public void fsync() throws IOException {
        DiskCalls.Generation joined = calls.beginCall();
        try {
            channel.force(false); // fdatasync also flushes the file size
        } finally {
            joined.endCall();
        }
    }

    @Override
    public long size() throws IOException {
        return calls.get(channel::size);
    }

    @Override
    public void truncate(long size) throws IOException {
        channel.truncate(size);
    }

    @Override
    public MappedRegion map(long at, int length) throws IOException {
        MappedByteBuffer memory = channel.map(FileChannel.MapMode.READ_WRITE, at, length);
        return new DiskRegion(memory);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private static final class DiskRegion implements MappedRegion {
        private final MappedByteBuffer memory;
        private final UnsafeBuffer buffer;

        DiskRegion(MappedByteBuffer memory) {
            this.memory = memory;
            this.buffer = new UnsafeBuffer(memory);
        }

        @Override
        public UnsafeBuffer buffer() {
            return buffer;
        }

        @Override
        public void fsync() {
            memory.force();
        }

        @Override
        public void fsyncInParts(int partBytes) {
            for (int at = 0; at < memory.capacity(); at += partBytes) {
                memory.force(at, Math.min(partBytes, memory.capacity() - at));
            }
        }

        @Override
        public void close() {
            IoUtil.unmap(memory);
        }
    }
}
