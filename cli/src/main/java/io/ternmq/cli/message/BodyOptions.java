package io.ternmq.cli.message;

import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.RawArguments;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give the bodies of the messages to send. */
public final class BodyOptions {

    public static final int SIZE_MAX = 4 << 20;

    @Option(names = "--body", paramLabel = "TEXT", description = "message body")
    private @Nullable String text;

    @Option(names = "--file", paramLabel = "FILE", description = "read the message body from this file")
    private @Nullable Path file;

    @Option(names = "--size", paramLabel = "SIZE", description = "generate a body of this size: 100, 64kb, 1MiB")
    private String size = "";

    @Option(names = "--null-body", description = "send a null body, which deletes its key in a compacted topic")
    private boolean isNull;

    @Option(names = "--count", paramLabel = "N", description = "send it N times (default: ${DEFAULT-VALUE})")
    private long count = 1;

    /** @param acceptsExport whether standard input may hold exported messages */
    MessageBodies open(InputStream standardInput, boolean acceptsExport) throws IOException {
        Ranges.check("--count", count, 1, Long.MAX_VALUE);
        int sizeBytes = size.isEmpty() || size.equals("0") ? 0 : (int) Amounts.bytes("--size", size, 1, SIZE_MAX);
        int sources = (text == null ? 0 : 1) + (file == null ? 0 : 1) + (sizeBytes == 0 ? 0 : 1);
        if (sources > 1) {
            throw new UsageException("--body, --file and --size together (expected: one of them)");
        }
        if (isNull) {
            if (sources > 0) {
                throw new UsageException("--null-body (expected: not together with --body, --file or --size)");
            }
            return MessageBodies.repeated(new byte[0], count);
        }
        if (sources == 0) {
            if (count > 1) {
                throw new UsageException("--count: '" + count + "' (expected: together with --body, --file or --size)");
            }
            return acceptsExport
                    ? new JsonInput(MessageBodies.lines(standardInput, ExportedMessage.LINE_BYTES_MAX))
                    : MessageBodies.lines(standardInput, SIZE_MAX);
        }
        return MessageBodies.repeated(body(sizeBytes), count);
    }

    boolean isNull() {
        return isNull;
    }

    boolean isSingle() {
        return !areLines() && count <= 1;
    }

    /** Whether each line of standard input is a message. */
    boolean areLines() {
        return !isNull && text == null && file == null && (size.isEmpty() || size.equals("0"));
    }

    private byte[] body(int sizeBytes) throws IOException {
        byte[] body = new byte[sizeBytes];
        Arrays.fill(body, (byte) 'x');
        if (text != null) {
            body = RawArguments.bytes(text);
        }
        if (file != null) {
            body = read(file);
        }
        return checked(body);
    }

    /** @throws UsageException if the body is empty or too large */
    public static byte[] checked(byte[] body) {
        if (body.length == 0 || body.length > SIZE_MAX) {
            throw new UsageException("body of " + body.length + " bytes (expected: 1.." + SIZE_MAX + " bytes)");
        }
        return body;
    }

    /** @throws UsageException when there is no such file, or it is too large for a message */
    public static byte[] read(Path file) throws IOException {
        try {
            if (Files.size(file) > SIZE_MAX) {
                throw new UsageException("--file: '" + file + "' has " + Files.size(file) + " bytes (expected: at most "
                        + SIZE_MAX + ")");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException missing) {
            throw new UsageException("--file: '" + file + "' (expected: a file that exists)");
        }
    }
}
