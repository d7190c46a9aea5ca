package io.ternmq.distribution;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A git repository of its own, whose only commit has today's files, committed or not. */
record Checkout(Path root, Path logs) {
    // Nothing connects to these addresses, and their domain is reserved.
    static final String URL = "https://example.invalid/ternmq?view=source&page=1";
    static final String GIT = "https://example.invalid/ternmq.git";
    static final String MAINTAINER = "Test Maintainer <maintainer@example.invalid>";

    /** @param files git's patterns; none for all files */
    static Checkout copy(Path directory, String... files) throws IOException {
        assumeTrue(Files.exists(Packages.ROOT.resolve(".git")), "needs a checkout of git");
        var checkout = new Checkout(Files.createDirectory(directory.resolve("checkout")), directory);
        String script = """
                (cd "$FROM" && git ls-files -co --exclude-standard -- "$@" | tar -c --ignore-failed-read -T -) | tar -x
                git init -q && git config core.compression 0 && git config gc.auto 0 && git add -f .
                git -c user.name=test -c user.email=test@example.invalid -c commit.gpgsign=false commit -qm test
                """;
        checkout.start(Map.of("FROM", Packages.ROOT.toString()), script, files).succeeds();
        return checkout;
    }

    /** Runs a shell script in the root. */
    Program start(Map<String, String> variables, String script, String... arguments) throws IOException {
        List<String> shell = List.of("sh", "-ec", "cd \"$0\"\n" + script, root.toString());
        return Program.start(
                logs,
                variables,
                Stream.concat(shell.stream(), Stream.of(arguments)).toList());
    }

    /** Runs distribution/release with valid options, which the script's further ones override. */
    Program release(Map<String, String> variables, String options) throws IOException {
        String script = "umask ${UMASK:-022}; distribution/release --url \"$1\" --git \"$2\" --maintainer \"$3\" ";
        return start(variables, script + options, URL, GIT, MAINTAINER);
    }
}
