package io.ternmq.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The soak skips a part whose inputs are unchanged, so a missing input would let a fault into a release. */
class SoakPartsTest {
    @Test
    void aPartDependsOnTheBuildAndOnTheModulesBelowIt() throws Exception {
        assertThat(soakParts("inputs", "databases"))
                .contains("pom.xml", "engine/jdbc/pom.xml", "bench/soak", ".ci/install", ".mvn/jvm.config")
                .anyMatch(file -> file.startsWith("api/src/main/"))
                .anyMatch(file -> file.startsWith("engine/jdbc/src/test/"))
                .anyMatch(file -> file.startsWith("tests/fixtures/src/main/"))
                .noneMatch(file -> file.startsWith("protocols/kafka/src/"));
    }

    @Test
    void aPartThatStartsServerProcessesDependsOnAllOfTheServer() throws Exception {
        assertThat(soakParts("inputs", "checker-cluster"))
                .contains("server/src/main/dist/bin/tern")
                .anyMatch(file -> file.startsWith("protocols/kafka/src/main/"))
                .anyMatch(file -> file.startsWith("console/ui/src/main/resources/"))
                .anyMatch(file -> file.endsWith("/ClusterSoakTest.java"))
                .noneMatch(file -> file.endsWith("/KeycloakTest.java") || file.startsWith("spring/core/src/"));
    }

    @Test
    void thePartThatBuildsAReleaseDependsOnAllThatIsPublished() throws Exception {
        assertThat(soakParts("inputs", "packages")).anyMatch(file -> file.startsWith("spring/cloud-stream/src/main/"));
    }

    @Test
    void aPartThatFollowsTheManualDependsOnIt() throws Exception {
        assertThat(soakParts("inputs", "procedures")).contains("docs/operate/cluster.md");
    }

    @Test
    void aPartRunsItsSoakTestsAndOnlyTheSeededOnesOfCi() throws Exception {
        assertThat(soakParts("runs", "storage"))
                .satisfiesExactly(
                        tagged -> assertThat(tagged).contains("-Dgroups=soak"),
                        seeded -> assertThat(seeded)
                                .contains("/FaultTest.java", "/TimeIndexTest.java")
                                .doesNotContain("/FileNamesTest.java"));
    }

    @Test
    void aModuleThatCiLeavesOutRunsWhole() throws Exception {
        assertThat(soakParts("runs", "rocketmq"))
                .anyMatch(run -> run.startsWith("tests/compatibility/rocketmq-4 ") && !run.contains("-Dgroups"));
    }

    private static List<String> soakParts(String command, String part) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("./soak-parts", command, part)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }
}
