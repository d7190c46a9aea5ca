package io.ternmq.server;

import io.ternmq.fixtures.SearchPath;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Finds the external programs that tests use. */
public final class Programs {
    private Programs() {}

    /** Returns the program's path, or skips the test if it is not installed. */
    public static String assumeInstalled(String name) {
        return SearchPath.find(name).map(Path::toString).orElseGet(() -> Assumptions.abort(name + " is not installed"));
    }
}
