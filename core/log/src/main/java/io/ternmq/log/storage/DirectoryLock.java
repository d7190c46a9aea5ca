package io.ternmq.log.storage;

import io.ternmq.protocol.file.OwnerOnly;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A lock file that is held for its owner's lifetime and contains the owner's process id for error messages.
 *
 * <p>POSIX releases a process's lock when the process closes any descriptor of the file. A second attempt to lock
 * within the same process must therefore either not open the file, or never close the descriptor it opened. Otherwise
 * another process could take the lock.
 */
final class DirectoryLock implements Closeable {
    private static final int PID_BYTES_MAX = 32;

    /** The locked byte is far past the process id, because Windows does not let others read a locked range. */
    private static final long LOCKED_BYTE = 1L << 30;

    /** Files that this process has locked. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /**
     * Channels opened on files that this process had already locked through another class loader, such as another web
     * application's. Closing such a channel would release that lock.
     */
    private static final Collection<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path file;
    private final FileChannel channel;

    private DirectoryLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** Acquires the lock. The directory must exist. */
    static DirectoryLock acquire(Path directory, String name) throws IOException {
        Path file = directory.toRealPath().resolve(name);
        if (!HELD.add(file)) {
            throw lockedBy(file, Long.toString(ProcessHandle.current().pid()));
        }
        try {
            return new DirectoryLock(file, lock(file));
        } catch (IOException e) {
            HELD.remove(file);
            throw e;
        }
    }

    private static FileChannel lock(Path file) throws IOException {
        FileChannel channel = OwnerOnly.open(
                file,
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS));
        try {
            if (channel.tryLock(LOCKED_BYTE, 1, false) == null) {
                throw lockedBy(file, ownerOf(channel));
            }
            channel.truncate(0);
            writeOwner(channel);
            return channel;
        } catch (OverlappingFileLockException e) {
            NEVER_CLOSED.add(channel);
            throw lockedBy(file, ownerOf(channel));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static void writeOwner(FileChannel channel) throws IOException {
        String pid = ProcessHandle.current().pid() + "\n";
        try {
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
        } catch (IOException e) {
            // The lock holds without the id. A log must open on a full disk, because only then can it free space.
            if (!channel.isOpen()) {
                throw e;
            }
        }
    }

    private static DirectoryLockedException lockedBy(Path file, String owner) {
        return new DirectoryLockedException(
                file + " is locked by process " + owner + "; only one process at a time may use this directory");
    }

    private static String ownerOf(FileChannel channel) throws IOException {
        ByteBuffer pid = ByteBuffer.allocate(PID_BYTES_MAX);
        channel.read(pid, 0);
        String text = new String(pid.array(), 0, pid.position(), StandardCharsets.US_ASCII).trim();
        return text.isEmpty() ? "unknown" : text;
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
        } finally { // closing fails on a network share that was unmounted, and the lock is gone all the same
            HELD.remove(file);
        }
    }
}
