package io.ternmq.log.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An open file of a {@link FaultyDisk}. */
final class FaultyHandle implements StorageFile {
    private final FaultyDisk disk;
    private final FaultyFile file;
    private final int generation;
    private final WindowsRules.Use use;

    FaultyHandle(FaultyDisk disk, FaultyFile file, int generation, WindowsRules.Use use) {
        this.disk = disk;
        this.file = file;
        this.generation = generation;
        this.use = use;
    }

    @Override
    public int read(ByteBuffer dst, long at) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            if (file.nextReadFails(at, dst.remaining())) {
                throw new IOException("injected: a read failed");
            }
            return file.read(dst, at);
        }
    }

    @Override
    public void write(ByteBuffer src, long at) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            int count = src.remaining();
            if (disk.nextWriteFails()) {
                file.write(src, disk.random().nextInt(count + 1), at);
                throw new IOException("injected: a write failed half-way");
            }
            long growth = Math.max(0, at + count - file.size());
            long usable = disk.usableBytes();
            if (growth > usable) {
                file.write(src, (int) Math.max(0, count - (growth - usable)), at);
                throw new IOException("No space left on device");
            }
            file.write(src, count, at);
        }
    }

    @Override
    public void fsync() throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            if (disk.nextForceFails()) {
                file.fsyncPartially(disk.random());
                throw new IOException("injected: a force failed");
            }
            file.force();
        }
    }

    @Override
    public long size() throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            return file.size();
        }
    }

    @Override
    public void truncate(long size) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            use.truncate();
            file.truncate(size);
        }
    }

    @Override
    public MappedRegion map(long at, int length) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            UnsafeBuffer memory = file.map(at, length);
            WindowsRules.Use mapping = use.map();
            return new MappedRegion() {
                @Override
                public UnsafeBuffer buffer() {
                    return memory;
                }

                @Override
                public void fsync() throws IOException {
                    FaultyHandle.this.fsync();
                }

                @Override
                public void close() {
                    mapping.close();
                }
            };
        }
    }

    @Override
    public void close() {
        use.close();
    }
}
