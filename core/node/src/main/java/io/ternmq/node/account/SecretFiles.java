package io.ternmq.node.account;

import io.ternmq.log.storage.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Creates files that only the server's OS user can read. */
public final class SecretFiles {
    private SecretFiles() {}

    /** @throws java.nio.file.FileAlreadyExistsException if the file exists */
    public static void create(Path file, String text) throws IOException {
        Path unused = OwnerOnly.createDirectories(file.toAbsolutePath().resolveSibling(""));
        OwnerOnly.open(file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
                .close();
        Files.writeString(file, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    }
}
