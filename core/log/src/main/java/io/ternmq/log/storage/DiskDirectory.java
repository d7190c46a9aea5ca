package io.ternmq.log.storage;

import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.file.OwnerOnly;
import io.ternmq.protocol.file.WindowsFiles;
import java.io.Closeable;
import java.io.IOException;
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
            calls.run(() -> OwnerOnly.createDirectories(child));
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
        AtomicFile.changeName(() -> Files.deleteIfExists(path.resolve(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        AtomicFile.changeName(() -> Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void replace(String name, String temporary, byte[] content) throws IOException {
        calls.run(() -> AtomicFile.replace(path.resolve(name), path.resolve(temporary), content));
    }

    @Override
    public void fsync() throws IOException {
        calls.run(() -> AtomicFile.fsyncDirectory(path));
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
