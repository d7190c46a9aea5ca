package io.ternmq.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A directory on a {@link FaultyDisk}, valid until the simulated process dies. */
final class FaultyDirectory implements LogDirectory {
    private final FaultyDisk disk;
    private final String path;
    private final int generation;

    FaultyDirectory(FaultyDisk disk, String path, int generation) {
        this.disk = disk;
        this.path = path;
        this.generation = generation;
    }

    @Override
    public StorageFile open(String name, OpenMode mode) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            @Nullable FaultyFile file = disk.find(path + name);
            if (mode == OpenMode.CREATE) {
                disk.windowsRules().create(path + name, file != null);
                if (file == null) {
                    file = disk.create(path + name);
                } else {
                    file.truncate(0);
                }
            }
            if (file == null) {
                throw new NoSuchFileException(path + name);
            }
            return new FaultyHandle(disk, file, generation, disk.windowsRules().open(path + name));
        }
    }

    @Override
    public LogDirectory child(String name) {
        return new FaultyDirectory(disk, path + name + "/", generation);
    }

    @Override
    public List<String> list() throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            return disk.paths().stream()
                    .filter(file -> file.startsWith(path) && file.indexOf('/', path.length()) < 0)
                    .map(file -> file.substring(path.length()))
                    .toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            if (disk.nextDeleteFails()) {
                throw new IOException("injected: a file could not be deleted");
            }
            disk.windowsRules().delete(path + name);
            disk.delete(path + name);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            if (disk.find(path + from) == null) {
                throw new NoSuchFileException(path + from);
            }
            disk.windowsRules().rename(path + from, path + to);
            disk.rename(path + from, path + to);
        }
    }

    @Override
    public void fsync() throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            disk.forceNames();
        }
    }

    @Override
    public long usableBytes() {
        return disk.usableBytes();
    }

    @Override
    public long totalBytes() {
        return disk.totalBytes();
    }

    @Override
    public Closeable lock(String name) throws IOException {
        synchronized (disk) {
            disk.requireAlive(generation);
            if (!disk.lock(path + name)) {
                throw new DirectoryLockedException(path + name + " is locked by this process");
            }
            return () -> {
                if (generation == disk.generation()) {
                    disk.unlock(path + name);
                }
            };
        }
    }

    @Override
    public String toString() {
        return "faulty:/" + path;
    }
}
