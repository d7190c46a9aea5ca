package io.ternmq.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A file that is locked while its owner lives, and holds the owner's process id for whoever comes second.
 *
 * <p>POSIX takes a process's lock from it when the process closes the file, through whatever descriptor. So who comes second within a process must not
 * open the file, and where it did must not close it: the next process would find the folder free.
 */
final class DirectoryLock implements Closeable {
    private static final int PID_BYTES_MAX = 32;

    /** Files that this process has locked. */
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    /** Of files that this process had locked through another class loader, as another web application does. */
    private static final Collection<FileChannel> NEVER_CLOSED = new ConcurrentLinkedQueue<>();

    private final Path file;
    private final FileChannel channel;

    private DirectoryLock(Path file, FileChannel channel) {
        this.file = file;
        this.channel = channel;
    }

    /** @param folder exists */
    static DirectoryLock take(Path folder, String name) throws IOException {
        Path file = folder.toRealPath().resolve(name);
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
                file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        try {
            if (channel.tryLock() == null) {
                throw lockedBy(file, ownerOf(channel));
            }
            channel.truncate(0);
            String pid = ProcessHandle.current().pid() + "\n";
            channel.write(ByteBuffer.wrap(pid.getBytes(StandardCharsets.US_ASCII)), 0);
            return channel;
        } catch (OverlappingFileLockException e) {
            NEVER_CLOSED.add(channel);
            throw lockedBy(file, ownerOf(channel));
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static DirectoryLockedException lockedBy(Path file, String owner) {
        return new DirectoryLockedException(
                file + " is locked by process " + owner + "; one process at a time may use this folder");
    }

    private static String ownerOf(FileChannel channel) throws IOException {
        ByteBuffer pid = ByteBuffer.allocate(PID_BYTES_MAX);
        channel.read(pid, 0);
        String text = new String(pid.array(), 0, pid.position(), StandardCharsets.US_ASCII).trim();
        return text.isEmpty() ? "unknown" : text;
    }

    @Override
    public void close() throws IOException {
        channel.close();
        HELD.remove(file);
    }
}
