package io.ternmq.protocol.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Writes small files so that they are complete or absent, after a full disk and a power loss too. The content goes to
 * a temporary file, which is fsynced and then gets its name. Only the owner can read the file. Each call returns once
 * the file is durable.
 */
public final class AtomicFile {
    public static final String TEMPORARY_SUFFIX = ".tmp";

    private AtomicFile() {}

    /**
     * Creates a file. Of several processes that try at once, one succeeds.
     *
     * @throws FileAlreadyExistsException if the file exists
     */
    public static void create(Path file, String text) throws IOException {
        create(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** See {@link #create(Path, String)}. */
    public static void create(Path file, byte[] content) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        Path temporary = uniqueTemporary(file);
        write(file, temporary, content, () -> {
            try {
                Files.createLink(file, temporary); // unlike a rename, this never replaces a file
            } catch (FileAlreadyExistsException exists) {
                throw exists;
            } catch (UnsupportedOperationException | FileSystemException noLinks) {
                Files.move(temporary, file);
            }
            Files.deleteIfExists(temporary);
        });
    }

    /** Creates or replaces a file that has one writer at a time. */
    public static void replace(Path file, String text) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    /** See {@link #replace(Path, String)}. */
    public static void replace(Path file, byte[] content) throws IOException {
        replace(file, file.resolveSibling(file.getFileName() + TEMPORARY_SUFFIX), content);
    }

    /** @param temporary a name in the same directory that no other writer uses meanwhile */
    public static void replace(Path file, Path temporary, byte[] content) throws IOException {
        write(file, temporary, content, () -> Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE));
    }

    /** Returns a temporary name for a file that several processes may write at once. */
    public static Path uniqueTemporary(Path file) {
        String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
        return file.resolveSibling(file.getFileName() + "." + random + TEMPORARY_SUFFIX);
    }

    private static void write(Path file, Path temporary, byte[] content, WindowsFiles.NameChange naming)
            throws IOException {
        try {
            deleteFile(temporary); // left by a crash
            try (FileChannel channel =
                    OwnerOnly.open(temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))) {
                for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
                    var _ = channel.write(bytes);
                }
                channel.force(true);
            }
            changeName(naming);
        } catch (IOException e) {
            try {
                deleteFile(temporary);
            } catch (IOException undeletable) {
                e.addSuppressed(undeletable);
            }
            throw e;
        }
        fsyncDirectory(file.toAbsolutePath().resolveSibling(""));
    }

    private static void deleteFile(Path file) throws IOException {
        if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
            changeName(() -> Files.deleteIfExists(file));
        }
    }

    /** Runs a rename or a deletion, which Windows may need several attempts for. */
    public static void changeName(WindowsFiles.NameChange change) throws IOException {
        if (WindowsFiles.IS_WINDOWS) {
            WindowsFiles.retryWhileInUse(change);
        } else {
            change.run();
        }
    }

    /** Makes the creations, renames and deletions in a directory durable. */
    public static void fsyncDirectory(Path directory) throws IOException {
        if (WindowsFiles.IS_WINDOWS) {
            WindowsFiles.fsyncDirectory(directory);
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
