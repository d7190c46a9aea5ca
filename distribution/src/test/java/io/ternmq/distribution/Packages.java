package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The packages that this module has built, and the commands that the README promises for them. */
final class Packages {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

    private Packages() {}

    static Path file(String suffix) throws IOException {
        try (Stream<Path> files = Files.list(Path.of("target").toAbsolutePath())) {
            List<Path> found =
                    files.filter(file -> file.toString().endsWith(suffix)).toList();
            assertThat(found).as("target/*%s, built by 'mvn package'", suffix).hasSize(1);
            return found.get(0);
        }
    }

    /** Unpacks an archive with the system's tool, and returns its top directory. */
    static Path unpack(String suffix, Path into) throws IOException {
        Files.createDirectories(into);
        Path archive = file(suffix);
        String jar = Path.of(System.getProperty("java.home"), "bin", "jar").toString();
        List<String> tool = suffix.equals(".zip") ? List.of(jar, "xf") : List.of("tar", "xzf");
        Program.start(into, List.of(tool.get(0), tool.get(1), archive.toString()))
                .succeeds();
        return into.resolve(archive.getFileName().toString().replace(suffix, ""));
    }

    /** Returns the README's first command that starts with {@code ./tern NAME}, without the {@code ./} and comment. */
    static String readmeCommand(String name) throws IOException {
        return Files.readAllLines(ROOT.resolve("README.md")).stream()
                .filter(line -> line.startsWith("./tern " + name + " "))
                .map(line -> line.substring("./".length()).replaceFirst(" *#.*", ""))
                .findFirst()
                .orElseThrow();
    }
}
