package io.ternmq.cli.operator;

import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The secrets of an alert channel. A webhook's URL is one too, because it contains a key. */
final class ChannelSecrets {

    @Option(names = "--url", paramLabel = "URL", description = "webhook URL of the service")
    private @Nullable String url;

    @Option(names = "--url-file", paramLabel = "FILE", description = "file with the webhook URL")
    private @Nullable Path urlFile;

    @Option(names = "--url-env", paramLabel = "NAME", description = "environment variable with the webhook URL")
    private @Nullable String urlVariable;

    @Option(names = "--secret-file", paramLabel = "FILE", description = "file with the secret or password")
    private @Nullable Path secretFile;

    @Option(names = "--secret-env", paramLabel = "NAME", description = "environment variable with the secret")
    private @Nullable String secretVariable;

    @Nullable
    String url() {
        return read("--url", url, urlFile, urlVariable);
    }

    @Nullable
    String secret() {
        return read("--secret", null, secretFile, secretVariable);
    }

    private static @Nullable String read(
            String option, @Nullable String typed, @Nullable Path file, @Nullable String variable) {
        if (Stream.of(typed, file, variable).filter(Objects::nonNull).count() > 1) {
            throw new UsageException(option + ": given in several ways (expected: one of them)");
        } else if (variable != null) {
            String value = System.getenv(variable);
            if (value == null || value.isBlank()) {
                throw new UsageException(option + "-env: " + variable + " is not set, or empty (expected: a value)");
            }
            return value.strip();
        }
        try {
            return file == null ? typed : TextFile.read(file).strip();
        } catch (IOException unreadable) {
            throw new UsageException(option + "-file: cannot read " + file + ": " + unreadable.getMessage());
        }
    }
}
