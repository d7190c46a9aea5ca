package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BomTest {
    private static final String OWN_ARTIFACT = "<groupId>io\\.ternmq</groupId>\\s*<artifactId>(.*?)<";

    private static String read(String file) throws IOException {
        return Files.readString(Packages.ROOT.resolve(file));
    }

    private static List<String> all(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void managesOnlyOurOwnVersions() throws IOException {
        String bom = read("bom/pom.xml");
        assertThat(bom).doesNotContain("<parent>", "<scope>");
        String imported = bom.replaceFirst("(?s)<build>.*</build>", ""); // an import ignores build plugins
        assertThat(all("<groupId>(.*?)<", imported)).containsOnly("io.ternmq");
        assertThat(all("<version>(.*?)<", bom).get(0))
                .isEqualTo(all("<version>(.*?)<", read("pom.xml")).get(0));
    }

    @Test
    void hasEveryModuleForApplications() throws IOException {
        List<String> listed = all(OWN_ARTIFACT, read("bom/pom.xml"));
        artifactsByModule().forEach((module, artifact) -> {
            if (module.matches("(engine|integrations|spring|support)/.*")) {
                assertThat(listed).contains(artifact);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh-CN.md", "docs/clients/api.md"})
    void theInstallCommandInstallsExactlyWhatTheBomLists(String page) throws IOException {
        Map<String, String> artifacts = artifactsByModule();
        Set<String> installed = new TreeSet<>();
        for (String module :
                all("mvn .*-pl (\\S+) -am install", read(page)).get(0).split(",", -1)) {
            addWithDependencies(module, artifacts, installed);
        }
        installed.remove(artifacts.get("tests/fixtures")); // only the libraries' own tests need it
        assertThat(all(OWN_ARTIFACT, read("bom/pom.xml"))).containsExactlyInAnyOrderElementsOf(installed);
    }

    private static Map<String, String> artifactsByModule() throws IOException {
        Map<String, String> artifacts = new HashMap<>();
        for (String module : all("<module>(.*?)<", read("pom.xml"))) {
            artifacts.put(
                    module, all("<artifactId>(.*?)<", withoutParent(module)).get(0));
        }
        return artifacts;
    }

    private static String withoutParent(String module) throws IOException {
        return read(module + "/pom.xml").replaceFirst("(?s)<parent>.*?</parent>", "");
    }

    private static void addWithDependencies(String module, Map<String, String> artifacts, Set<String> installed)
            throws IOException {
        assertThat(artifacts).containsKey(module);
        if (installed.add(artifacts.get(module))) {
            List<String> dependencies = module.equals("bom") ? List.of() : all(OWN_ARTIFACT, withoutParent(module));
            for (Map.Entry<String, String> other : artifacts.entrySet()) {
                if (dependencies.contains(other.getValue())) {
                    addWithDependencies(other.getKey(), artifacts, installed);
                }
            }
        }
    }
}
