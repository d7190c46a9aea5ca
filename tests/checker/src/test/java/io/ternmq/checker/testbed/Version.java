package io.ternmq.checker.testbed;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A build of TernMQ.
 *
 * @param distribution the directory with {@code bin/tern}
 * @param isOnClassPath whether this process has its libraries. Otherwise they are in {@code lib} and {@code embedded}.
 */
public record Version(Path distribution, boolean isOnClassPath) {
    public Path launcher() {
        return distribution.resolve("bin").resolve("tern");
    }

    List<String> tern(Object... arguments) {
        List<String> words = new ArrayList<>(List.of(launcher().toString()));
        Stream.of(arguments).forEach(argument -> words.add(argument.toString()));
        return words;
    }

    /** Returns the class path of an application. */
    String classPath() {
        String own = System.getProperty("java.class.path");
        if (isOnClassPath) {
            return own;
        }
        try (Stream<Path> jars = Files.walk(distribution)) {
            return jars.filter(jar -> jar.getFileName().toString().matches(".*ternmq.*\\.jar"))
                            .map(jar -> jar + File.pathSeparator)
                            .collect(Collectors.joining())
                    + own;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
