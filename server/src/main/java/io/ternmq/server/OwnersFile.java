package io.ternmq.server;

import io.ternmq.log.storage.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/** Makes files with secrets: from their first moment only their owner may read them. */
public final class OwnersFile {

    private OwnersFile() {}

    /**
     * Makes one; the disk has it when this returns.
     *
     * @param file does not exist yet
     * @param text what it shall have
     * @throws java.nio.file.FileAlreadyExistsException when there is one
     * @throws IOException when it cannot be written
     */
    public static void create(Path file, String text) throws IOException {
        Set<StandardOpenOption> newOne = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = OwnerOnly.open(file, newOne)) {
            ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) {
                int unused = channel.write(bytes);
            }
            channel.force(true);
        }
    }
}
