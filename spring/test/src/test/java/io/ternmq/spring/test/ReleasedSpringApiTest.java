package io.ternmq.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The released classes of the Spring and JUnit modules keep their members. The fixture is what {@code javap -protected
 * -constants} prints for them; unlike reflection, javap needs none of their optional dependencies.
 */
class ReleasedSpringApiTest {

    @TestFactory
    Stream<DynamicTest> everyReleasedClassKeepsItsMembers() throws IOException {
        String released = Files.readString(Path.of("src", "test", "resources", "released", "api.txt"));
        return Stream.of(released.split("\n(?=\\S)")).map(type -> {
            List<String> lines = type.lines().toList();
            String name = lines.get(0).replaceFirst(".*?(io\\.ternmq[\\w.$]+).*", "$1");
            return DynamicTest.dynamicTest(name, () -> {
                List<String> current = javap(name);
                assertThat(current).containsAll(lines.subList(1, lines.size()));
                assertThat(words(current.get(0))).containsAll(words(lines.get(0)));
            });
        });
    }

    private static List<String> javap(String name) {
        URL file = ReleasedSpringApiTest.class.getResource("/" + name.replace('.', '/') + ".class");
        assertThat(file).as(name).isNotNull();
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        assertThat(ToolProvider.findFirst("javap")
                        .orElseThrow()
                        .run(out, out, "-protected", "-constants", file.toString()))
                .as(text::toString)
                .isZero();
        return text.toString()
                .lines()
                .filter(line -> !line.startsWith("Compiled from"))
                .map(line -> line.replaceFirst("( \\{|;)$", ""))
                .toList();
    }

    /** A class may gain interfaces. */
    private static List<String> words(String declaration) {
        return List.of(declaration.split("[ ,]+"));
    }
}
