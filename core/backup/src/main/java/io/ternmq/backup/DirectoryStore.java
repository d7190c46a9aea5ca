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
import java.io.UncheckedIOException;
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
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Backups in a directory, which only its owner can read. Reading works on a read-only disk.
 *
 * <p>A writer holds a file lock, and keeps an empty marker file whose name says who it is. It stops when its marker is
 * missing, because another writer has then taken the lock away, or the directory is an unmounted mount point.
 */
final class DirectoryStore implements BackupStore {
    private static final String LOCK = "backup.lock";
    private static final String TEMPORARY = "backup.tmp";
    private static final String MARKER = "backup.lock-";
    private static final Pattern MARKER_NAME = Pattern.compile("backup\\.lock-[0-9a-f]+-(.*)\\.holder");

    /** Limits the size of one read or write, because the JDK caches a native buffer of that size for each thread. */
    private static final int TRANSFER_BYTES_MAX = 1024 * 1024;

    private final Path path;
    private @Nullable LogDirectory directory;
    private @Nullable DirectoryOwner owner;
    private @Nullable String marker;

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
        return lock(Claim.ANONYMOUS);
    }

    @Override
    public Closeable lock(Claim claim) throws IOException {
        try {
            if (directory == null || Files.isDirectory(path)) {
                owner = DirectoryOwner.of(path);
            }
            if (directory == null) {
                directory = DiskDirectory.open(path);
            }
            Closeable fileLock = lockFile(claim);
            Closeable lock = () -> unlock(fileLock);
            try {
                if (owner != null) {
                    owner.takeCreatedDirectories();
                }
                handOver(LOCK);
                replaceMarkers(claim);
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

    /** A network share can keep the file lock of a lost machine for good, so a claim that outranks it replaces the file. */
    private Closeable lockFile(Claim claim) throws IOException {
        try {
            return directory().lock(LOCK);
        } catch (DirectoryLockedException locked) {
            List<Matcher> markers = names().stream()
                    .map(MARKER_NAME::matcher)
                    .filter(Matcher::matches)
                    .toList();
            for (Matcher other : markers) {
                if (!claim.outranks(other.group(1))) {
                    throw locked;
                }
            }
            if (markers.isEmpty()) {
                throw locked;
            }
            directory().delete(LOCK);
            return directory().lock(LOCK);
        }
    }

    /** Creates its marker before it deletes the others, so that at most one of two simultaneous writers keeps one. */
    private void replaceMarkers(Claim claim) throws IOException {
        String own =
                MARKER + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-" + claim.holder() + ".holder";
        try {
            directory().open(own, OpenMode.CREATE).close();
            marker = own;
            handOver(own);
        } catch (IOException e) {
            // Pruning must work on a disk that is too full even for an empty file.
            if (!claim.holder().isEmpty()) {
                throw e;
            }
        }
        for (String name : names()) {
            if (name.equals(TEMPORARY) || (name.startsWith(MARKER) && !name.equals(own))) {
                directory().delete(name);
            }
        }
    }

    private void unlock(Closeable fileLock) throws IOException {
        String own = marker;
        marker = null;
        try {
            if (own != null) {
                directory().delete(own + AtomicFile.TEMPORARY_SUFFIX);
                directory().delete(own);
            }
        } catch (IOException unreachable) {
            // ignored: the next writer deletes both files
        }
        fileLock.close();
    }

    private void requireLock() throws IOException {
        if (marker != null && !exists(marker)) {
            throw lockLost();
        }
    }

    private IOException lockLost() {
        return new IOException(
                path + ": the lock is lost, because another backup has taken it or the directory was unmounted");
    }

    /** Reads no file's attributes, which would cost a request for each file of a network share. */
    private List<String> names() throws IOException {
        if (!(directory() instanceof DiskDirectory)) {
            return directory().list();
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean isOtherThanFile(Path entry) {
        return !Files.isRegularFile(entry) && Files.exists(entry);
    }

    /** NFS remembers for up to a minute that a file is missing, unless the file's directory is opened. */
    @SuppressWarnings("StreamResourceLeak") // the stream is closed at once
    private StorageFile openCurrent(String name) throws IOException {
        if (directory() instanceof DiskDirectory) {
            Files.newDirectoryStream(path).close();
        }
        return directory().open(name, OpenMode.READ);
    }

    private void handOver(String name) throws IOException {
        if (owner != null) {
            owner.take(path.resolve(name));
        }
    }

    @Override
    public Map<String, Long> list(String prefix) throws IOException {
        List<String> names = names();
        // Pruning would take the empty mount point for a store without manifests, and delete every piece.
        if (marker != null && !names.contains(marker)) {
            throw lockLost();
        }
        Map<String, Long> sizes = new HashMap<>();
        for (String name : names) {
            // Closing the lock's file would release the lock.
            if (name.startsWith(prefix) && !name.startsWith(LOCK) && !isOtherThanFile(path.resolve(name))) {
                try (StorageFile file = directory().open(name, OpenMode.READ)) {
                    sizes.put(name, file.size());
                } catch (NoSuchFileException pruned) {
                    requireLock(); // otherwise the file was deleted since the listing
                } catch (AccessDeniedException foreign) { // e.g. a marker file that root created
                    sizes.put(name, -1L);
                }
            }
        }
        return sizes;
    }

    @Override
    public List<String> namesAfter(String prefix, String after, int countMax) throws IOException {
        return names().stream()
                .filter(name -> name.startsWith(prefix) && name.compareTo(after) > 0)
                .filter(name -> !name.endsWith(AtomicFile.TEMPORARY_SUFFIX))
                .sorted()
                .limit(countMax)
                .toList();
    }

    @Override
    public boolean exists(String name) throws IOException {
        try {
            openCurrent(name).close();
            return true;
        } catch (NoSuchFileException missing) {
            return false;
        } catch (AccessDeniedException foreign) {
            return names().contains(name);
        }
    }

    @Override
    public byte[] get(String name, int bytesMax) throws IOException {
        try (StorageFile file = openCurrent(name)) {
            if (file.size() > bytesMax) {
                throw new IOException(name + ": " + file.size() + " bytes (expected: at most " + bytesMax + ")");
            }
            byte[] bytes = new byte[(int) file.size()];
            for (int at = 0; at < bytes.length; at += TRANSFER_BYTES_MAX) {
                var _ = file.read(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES_MAX, bytes.length - at)), at);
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
        requireLock();
        // A writer that has lost the lock may still be writing its own temporary file.
        String temporary = marker == null ? TEMPORARY : marker + AtomicFile.TEMPORARY_SUFFIX;
        try (StorageFile file = directory().open(temporary, OpenMode.CREATE)) {
            handOver(temporary);
            for (int at = 0; at < length; at += TRANSFER_BYTES_MAX) {
                file.write(ByteBuffer.wrap(bytes, at, Math.min(TRANSFER_BYTES_MAX, length - at)), at);
            }
            file.fsync();
        } catch (IOException e) {
            throw new IOException("cannot write to " + path + ": " + e.getMessage(), e);
        }
        requireLock();
        directory().rename(temporary, name);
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
            requireLock();
            directory().delete(name);
        }
        directory().fsync();
    }
}
