package io.ternmq.backup;

import io.ternmq.log.storage.DirectoryLockedException;
import io.ternmq.log.storage.DirectoryOwner;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import io.ternmq.log.storage.StorageFile;
import io.ternmq.protocol.file.AtomicFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Backups in a directory, which only its owner can read. Reading works on a read-only disk. */
final class DirectoryStore implements BackupStore {
    private static final String LOCK = "backup.lock";
    private static final String TEMPORARY = "backup.tmp";

    /** Limits the size of one read or write, because the JDK caches a native buffer of that size for each thread. */
    private static final int TRANSFER_BYTES_MAX = 1024 * 1024;

    private final Path path;
    private @Nullable LogDirectory directory;
    private @Nullable DirectoryOwner owner;

    DirectoryStore(Path path) {
        this.path = path;
    }

    DirectoryStore(Path path, LogDirectory directory) {
        this.path = path;
        this.directory = directory;
    }

    @Override
    public String location() {
        return path.toString();
    }

    private LogDirectory directory() throws IOException {
        if (directory == null) {
            if (!Files.isDirectory(path)) {
                throw new NoSuchFileException(path + ": not found (expected: a directory with backups)");
            }
            directory = DiskDirectory.open(path);
        }
        return directory;
    }

    @Override
    public Closeable lock() throws IOException {
        try {
            if (directory == null || Files.isDirectory(path)) {
                owner = DirectoryOwner.of(path);
            }
            if (directory == null) {
                directory = DiskDirectory.open(path);
            }
            Closeable lock = directory.lock(LOCK);
            try {
                if (owner != null) {
                    owner.takeCreatedDirectories();
                }
                handOver(LOCK);
            } catch (IOException e) {
                lock.close();
                throw e;
            }
            return lock;
        } catch (DirectoryLockedException e) {
            throw new IOException("another backup is running: " + e.getMessage(), e);
        } catch (FileSystemException e) {
            throw new IOException("destination: " + path + " (expected: a writable directory; " + e + ")", e);
        }
    }

    private void handOver(String name) throws IOException {
        if (owner != null) {
            owner.take(path.resolve(name));
        }
    }

    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        Map<String, Long> sizes = new HashMap<>();
        for (String name : directory().list()) {
            if (name.startsWith(prefix)) {
                try (StorageFile file = directory().open(name, OpenMode.READ)) {
                    sizes.put(name, file.size());
                } catch (NoSuchFileException pruned) {
                    // deleted since the listing
                } catch (AccessDeniedException foreign) { // e.g. a marker file that root created
                    sizes.put(name, -1L);
                }
            }
        }
        return sizes;
    }

    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        return directory().list().stream()
                .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
                .sorted()
                .limit(countMax)
                .toList();
    }

    @Override
    public boolean exists(String name) throws IOException {
        try {
            directory().open(name, OpenMode.READ).close();
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        } catch (AccessDeniedException foreign) {
            return directory().list().contains(name);
        }
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        try (StorageFile file = directory().open(name, OpenMode.READ)) {
            if (file.size() > bytesMax) {
                throw new IOException(name + ": " + file.size() + " bytes (expected: at most " + bytesMax + ")");
            }
            byte[] bytes = new byte[(int) file.size()];
            for (int at = 0; at < bytes.length; at += TRANSFER_BYTES_MAX) {
                int unused = file.read(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES_MAX, bytes.length - at)), at);
            }
            return bytes;
        } catch (AccessDeniedException e) {
            throw new IOException(
                    path.resolve(name) + " belongs to another user; give it to the owner of its directory with chown",
                    e);
        }
    }

    @Override
    public void put(String name, byte[] bytes, int length) throws IOException {
        try (StorageFile file = directory().open(TEMPORARY, OpenMode.CREATE)) {
            handOver(TEMPORARY);
            for (int at = 0; at < length; at += TRANSFER_BYTES_MAX) {
                file.write(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES_MAX, length - at)), at);
            }
            file.fsync();
        } catch (IOException e) {
            throw new IOException("cannot write to " + path + ": " + e.getMessage(), e);
        }
        directory().rename(TEMPORARY, name);
        directory().fsync();
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        try {
            AtomicFile.create(path.resolve(name), bytes);
            DirectoryOwner.of(path).take(path.resolve(name));
            return true;
        } catch (FileAlreadyExistsException exists) {
            return false;
        } catch (IOException e) {
            throw new IOException("cannot write to " + path + ": " + e, e);
        }
    }

    @Override
    public void delete(Collection<String> names) throws IOException {
        for (String name : names) {
            directory().delete(name);
        }
        directory().fsync();
    }
}
