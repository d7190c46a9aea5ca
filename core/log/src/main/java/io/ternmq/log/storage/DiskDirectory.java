package io.ternmq.log.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A directory in the real file system. */
public final class DiskDirectory implements LogDirectory {
    private final Path path;
    private final DiskCalls calls;

    private DiskDirectory(Path path, DiskCalls calls) {
        this.path = path;
        this.calls = calls;
    }

    /** Opens the directory, creating it and its parents if necessary. */
    public static DiskDirectory open(Path path) throws IOException {
        OwnerOnly.createDirectories(path);
        return new DiskDirectory(path, new DiskCalls());
    }

    @Override
    public StorageFile open(String name, OpenMode mode) throws IOException {
        Set<OpenOption> options = switch (mode) {
            case READ -> Set.of(StandardOpenOption.READ);
            case WRITE -> Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE);
            // A backup's destination may be writable by other users, who could plant a link there.
            case CREATE ->
                Set.of(
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        LinkOption.NOFOLLOW_LINKS);
        };
        return new DiskFile(calls.get(() -> OwnerOnly.open(path.resolve(name), options)), calls);
    }

    @Override
    public LogDirectory child(String name) throws IOException {
        Path child = path.resolve(name);
        if (!calls.get(() -> Files.isDirectory(child))) {
            OwnerOnly.createDirectories(child);
            fsync();
        }
        return new DiskDirectory(child, calls);
    }

    @Override
    public List<String> list() throws IOException {
        return calls.get(this::fileNames);
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !name.startsWith(WindowsFiles.FSYNC_PREFIX))
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        change(() -> Files.deleteIfExists(path.resolve(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change(() -> Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE));
    }

    private static void change(WindowsFiles.NameChange change) throws IOException {
        if (WindowsFiles.IS_WINDOWS) {
            WindowsFiles.retryWhileInUse(change);
        } else {
            change.run();
        }
    }

    @Override
    public void fsync() throws IOException {
        if (WindowsFiles.IS_WINDOWS) {
            WindowsFiles.fsyncDirectory(path);
            return;
        }
        try (FileChannel directory = FileChannel.open(path, StandardOpenOption.READ)) {
            calls.run(() -> directory.force(true));
        }
    }

    @Override
    public long usableBytes() throws IOException {
        if (!calls.get(() -> Files.isDirectory(path))) {
            throw new NoSuchFileException(path.toString());
        }
        return calls.get(path.toFile()::getUsableSpace);
    }

    @Override
    public long totalBytes() throws IOException {
        return calls.get(path.toFile()::getTotalSpace);
    }

    @Override
    public long oldestRunningCall() {
        return calls.oldestRunning();
    }

    @Override
    public Closeable lock(String name) throws IOException {
        return DirectoryLock.acquire(path, name);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
