package io.ternmq.protocol.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates files and directories that only their owner can access. The permissions are set before any data is written.
 * Existing ones keep their permissions, and file systems with neither POSIX permissions nor access lists apply their
 * defaults.
 */
public final class OwnerOnly {
    private OwnerOnly() {}

    /** Creates the directory and its missing parents with mode 0700, and returns it once their names are durable. */
    public static Path createDirectories(Path directory) throws IOException {
        List<Path> missing = Stream.iterate(
                        directory.toAbsolutePath(), path -> path != null && Files.notExists(path), Path::getParent)
                .toList();
        Path created = Files.createDirectories(directory, mode(directory, "rwx------"));
        for (Path path : missing) {
            if (WindowsFiles.IS_WINDOWS) {
                WindowsFiles.restrictToOwner(path);
            }
            Path parent = path.getParent();
            if (parent != null && Files.isReadable(parent)) { // an fsync needs the right to read
                AtomicFile.fsyncDirectory(parent);
            }
        }
        return created;
    }

    /** Opens a file. If the options create it, its mode is 0600. */
    public static FileChannel open(Path file, Set<? extends OpenOption> options) throws IOException {
        boolean needsAccessList = WindowsFiles.IS_WINDOWS && Files.notExists(file);
        FileChannel channel = FileChannel.open(file, options, mode(file, "rw-------"));
        if (needsAccessList) {
            try {
                WindowsFiles.restrictToOwner(file);
            } catch (IOException e) {
                channel.close();
                throw e;
            }
        }
        return channel;
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
