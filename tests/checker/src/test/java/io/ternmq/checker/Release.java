package io.ternmq.checker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.checker.testbed.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** The releases from which an upgrade can start. */
enum Release {
    V0_1("0.1"),
    V0_2("0.2"),
    V0_3("0.3"),
    V0_4("0.4");

    static final Release LAST = V0_4;
    private static final Path SCRIPT = Path.of("tests", "checker", "build-released");

    private final String number;

    Release(String number) {
        this.number = number;
    }

    /** Builds it from the git history, unless it is built already. */
    Version build() throws IOException, InterruptedException {
        Path script = Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
                .map(directory -> directory.resolve(SCRIPT))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(
                        () -> new IOException(SCRIPT + ": not found (expected: a working directory in the checkout)"));
        Process process = new ProcessBuilder(script.toString(), number)
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        if (process.waitFor() != 0) {
            throw new IOException(SCRIPT + " " + number + " failed: " + output);
        }
        return new Version(Path.of(output.substring(output.lastIndexOf('\n') + 1)), false);
    }

    @Override
    public String toString() {
        return number;
    }
}
