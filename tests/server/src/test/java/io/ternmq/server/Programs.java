package io.ternmq.server;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** Finds the external programs that tests use. */
public final class Programs {
    private Programs() {}

    /** Returns the program's path, or skips the test if it is not installed. */
    public static String assumeInstalled(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElseGet(() -> Assumptions.abort(name + " is not installed"));
    }
}
