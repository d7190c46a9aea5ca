package io.ternmq.cli.message;

import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads exported messages from a file or from standard input, as {@code tern pub --json} does. Not thread-safe. */
public final class ExportReader implements AutoCloseable {
    private final JsonInput input;

    private ExportReader(InputStream in) {
        this.input = new JsonInput(MessageBodies.lines(in, ExportedMessage.LINE_BYTES_MAX));
    }

    /** @param file {@code -} for standard input */
    public static ExportReader open(String file, InputStream standardInput) throws IOException {
        try {
            return new ExportReader(file.equals("-") ? standardInput : Files.newInputStream(Path.of(file)));
        } catch (NoSuchFileException missing) {
            throw new UsageException("--file: '" + file + "' (expected: a file that exists)");
        }
    }

    /** Returns the next message as one line of JSON, or null at the end. */
    public byte @Nullable [] next() throws IOException {
        return input.next();
    }

    public long lineNumber() {
        return input.lineNumber();
    }

    @Override
    public void close() throws IOException {
        input.close();
    }
}
