package io.ternmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds and start scripts that name a released artifact or main class keep working. */
class ReleasedArtifactsTest {
    private static final Path ROOT = Path.of("..", "..");

    @Test
    void everyReleasedArtifactIsStillBuilt() throws IOException {
        assertThat(coordinates(ROOT))
                .containsAll(Files.readAllLines(Path.of("src", "test", "resources", "released", "artifacts.txt")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.ternmq.server.cli.Main", "io.ternmq.jdbc.schema.PrintSchema"})
    void everyReleasedMainClassStillExists(String name) throws ReflectiveOperationException {
        assertThat(Class.forName(name).getMethod("main", String[].class).getModifiers())
                .matches(Modifier::isStatic, "static");
    }

    /** Returns those of a module and its submodules. A module inherits the first group id in its POM. */
    private static List<String> coordinates(Path module) throws IOException {
        String pom = Files.readString(module.resolve("pom.xml"));
        String own = pom.replaceFirst("(?s)<parent>.*?</parent>", "");
        List<String> found = new ArrayList<>();
        found.add(elements(pom, "groupId").get(0) + ":"
                + elements(own, "artifactId").get(0));
        for (String child : elements(pom, "module")) {
            found.addAll(coordinates(module.resolve(child)));
        }
        return found;
    }

    private static List<String> elements(String xml, String name) {
        return Pattern.compile("(?<=<" + name + ">)[^<]+")
                .matcher(xml)
                .results()
                .map(MatchResult::group)
                .toList();
    }
}
