package io.ternmq.cli;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.route.TopicRoute;
import java.util.Locale;

/** Converts topic permissions to and from text. */
final class PermissionText {

    private static final int READ = 4;
    private static final int WRITE = 2;
    private static final String READ_WRITE = "read-write";
    private static final String READ_ONLY = "read-only";
    private static final String WRITE_ONLY = "write-only";

    private PermissionText() {}

    static String of(TopicRoute route) {
        return of((route.readable().isEmpty() ? 0 : READ) + (route.writable().isEmpty() ? 0 : WRITE));
    }

    /** @param bits 4 for read, 2 for write; other bits are ignored */
    static String of(int bits) {
        return switch (bits & (READ | WRITE)) {
            case READ | WRITE -> READ_WRITE;
            case READ -> READ_ONLY;
            case WRITE -> WRITE_ONLY;
            default -> "none";
        };
    }

    /** @throws UsageException if the text is not a permission */
    static int parse(String option, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case READ_WRITE -> READ | WRITE;
            case READ_ONLY -> READ;
            case WRITE_ONLY -> WRITE;
            default ->
                throw new UsageException(option + ": '" + text + "' (expected: " + READ_WRITE + ", " + READ_ONLY
                        + " or " + WRITE_ONLY + ")");
        };
    }
}
