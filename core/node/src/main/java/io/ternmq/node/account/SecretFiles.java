package io.ternmq.node.account;

import io.ternmq.protocol.file.AtomicFile;
import io.ternmq.protocol.file.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Creates files that only the server's OS user can read. */
public final class SecretFiles {
    private SecretFiles() {}

    /** An empty file counts as missing. Versions before 0.5 left one if the disk was full. */
    public static boolean exists(Path file) {
        return Files.exists(file) && !isEmpty(file);
    }

    /** @throws java.nio.file.FileAlreadyExistsException if the file {@link #exists} */
    public static void create(Path file, String text) throws IOException {
        var _ = OwnerOnly.createDirectories(file.toAbsolutePath().resolveSibling(""));
        if (isEmpty(file)) {
            Files.deleteIfExists(file);
        }
        AtomicFile.create(file, text);
    }

    /** A link is the operator's, and so is never replaced. */
    private static boolean isEmpty(Path file) {
        try {
            var attributes = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return attributes.isRegularFile() && attributes.size() == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
