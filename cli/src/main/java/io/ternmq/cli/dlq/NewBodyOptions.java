package io.ternmq.cli.dlq;

import io.ternmq.cli.message.BodyOptions;
import io.ternmq.cli.terminal.RawArguments;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

final class NewBodyOptions {

    @Option(names = "--body", paramLabel = "TEXT", description = "new body")
    private @Nullable String text;

    @Option(names = "--file", paramLabel = "FILE", description = "read the new body from this file")
    private @Nullable Path file;

    boolean isGiven() {
        return text != null || file != null;
    }

    /** Returns the new body; empty if none is given. */
    Optional<byte[]> body() throws IOException {
        if (text != null && file != null) {
            throw new UsageException("--body and --file together (expected: one of them)");
        }
        if (file != null) {
            return Optional.of(BodyOptions.checked(BodyOptions.read(file)));
        }
        return Optional.ofNullable(text).map(RawArguments::bytes).map(BodyOptions::checked);
    }
}
