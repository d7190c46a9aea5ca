package io.ternmq.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The Java files of the server and the engines, for the tests that compare them with the manual. */
public final class MainSources {
    private static final Path ROOT = Path.of("..", "..");
    private static final List<String> SOURCE_FOLDERS = List.of(
            "admin", "console", "core", "engine", "integrations", "protocols", "server", "support/pki", "support/tls");

    private MainSources() {}

    public static List<Path> all() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : SOURCE_FOLDERS) {
            List<Path> roots;
            try (Stream<Path> found =
                    Files.find(ROOT.resolve(folder), 4, (path, attributes) -> path.endsWith("src/main/java"))) {
                roots = found.toList();
            }
            for (Path root : roots) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                }
            }
        }
        return sources;
    }
}
