package io.ternmq.checker.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/** Runs the system's programs. */
final class Shell {
    private Shell() {}

    /** Throws if the program fails. */
    static void run(Object... command) {
        String failure = failureOf(command);
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    static boolean succeeds(Object... command) {
        return failureOf(command) == null;
    }

    private static String failureOf(Object... command) {
        var words = Stream.of(command).map(Object::toString).toList();
        try {
            Process process =
                    new ProcessBuilder(words).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return process.onExit().join().exitValue() == 0 ? null : String.join(" ", words) + ": " + output.strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
