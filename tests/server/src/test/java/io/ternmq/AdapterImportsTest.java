package io.ternmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many core types each protocol adapter imports, apart from the wire codecs and the admin interface. */
final class AdapterImportsTest {
    private static final Path PROTOCOLS =
            Path.of("").toAbsolutePath().getParent().resolveSibling("protocols");
    private static final Pattern CORE_IMPORT =
            Pattern.compile("^import (?:static )?(io\\.ternmq\\.(?:node|broker|shard|log)\\.[a-z.]*[A-Z]\\w*)");

    @ParameterizedTest
    @CsvSource({"http, 40", "mqtt, 40", "grpc, 40", "remoting, 40"})
    void anAdapterImportsFewCoreTypes(String adapter, int typesMax) throws IOException {
        Set<String> types = new TreeSet<>();
        try (Stream<Path> files = Files.walk(PROTOCOLS.resolve(adapter).resolve("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.readAllLines(file).stream()
                        .map(CORE_IMPORT::matcher)
                        .filter(Matcher::find)
                        .forEach(found -> types.add(found.group(1)));
            }
        }
        assertThat(types).hasSizeBetween(1, typesMax);
    }
}
