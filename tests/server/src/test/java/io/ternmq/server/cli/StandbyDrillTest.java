package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ternmq.fixtures.ManualSection;
import io.ternmq.fixtures.SeaweedFs;
import io.ternmq.server.NodePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the standby's page in bash, with processes, and with SeaweedFS as the bucket. Only the ports differ. */
@Tag("soak")
class StandbyDrillTest {
    private static final Pattern PORT = Pattern.compile("(?<=:|--port )\\d{4,5}\\b");

    private final Map<String, String> replacements = new HashMap<>();
    /** By data directory. */
    private final Map<String, Process> sites = new HashMap<>();

    private final Map<String, String> commands = new HashMap<>();
    private final StringBuilder exports = new StringBuilder();

    @TempDir
    private Path folder;

    private String output = "";

    @AfterEach
    void stop() {
        sites.values().forEach(site -> site.destroyForcibly().onExit().join());
    }

    @Test
    void theDrillFailsOverAndGoesBack() throws Exception {
        assumeTrue(SeaweedFs.isInstalled(), "SeaweedFS (weed) is not on the PATH");
        List<Integer> ports = NodePorts.find(2);
        replacements.put("19876", ports.get(0).toString());
        replacements.put("29876", ports.get(1).toString());
        try (var weed = new SeaweedFs(folder, "drill", "drill-secret")) {
            replacements.put("8333", Integer.toString(weed.port()));
            replacements.put("9333", weed.masterPorts());
            follow("Set up both sites");

            sites.remove("a").destroyForcibly().waitFor();
            follow("Fail over");
            follow("Go back");
            assertThat(output).contains("one", "two");

            sites.get("b").destroy();
            sites.remove("b").waitFor();
            run(commands.get("b"));
            run("tern standby status --data b");
            assertThat(folder.resolve("b")).isDirectoryNotContaining("glob:**/diverged-*");
        }
    }

    private void follow(String heading) throws Exception {
        for (String block :
                ManualSection.read("docs/operate/standby.md", heading).all("bash")) {
            for (String command : block.lines().toList()) {
                run(command);
            }
        }
    }

    private void run(String command) throws Exception {
        if (command.startsWith("export ")) {
            exports.append(command).append('\n');
        } else if (command.startsWith("tern server")) {
            String data = command.split(" ", -1)[3];
            Path log = folder.resolve(data + ".log");
            commands.put(data, command);
            sites.put(data, start(command, log));
            DocumentedCluster.patiently()
                    .untilAsserted(() -> assertThat(log).content().containsAnyOf("is ready", "is a standby"));
        } else if (command.contains("weed shell")) { // which exits with 0 even if SeaweedFS is not up yet
            DocumentedCluster.patiently().untilAsserted(() -> {
                succeed(command);
                assertThat(output).contains("created bucket");
            });
        } else if (command.startsWith("tern standby status")) {
            DocumentedCluster.patiently().untilAsserted(() -> succeed(command));
        } else if (command.startsWith("weed server")) { // the fixture runs it on free ports
            assertThat(command).as("its default is TernMQ's HTTP port").contains("-volume.port=");
        } else if (!command.equals("mkdir weed")) {
            succeed(command);
        }
    }

    private void succeed(String command) throws Exception {
        Path log = folder.resolve("command.log");
        int status = start(command, log).waitFor();
        output = Files.readString(log);
        assertThat(status).as("%s%n%s", command, output).isZero();
    }

    private Process start(String command, Path log) throws IOException {
        String script = exports + command.replaceFirst("^tern ", "exec \"\\$@\" ");
        script = PORT.matcher(script).replaceAll(port -> {
            assertThat(replacements).as("ports that no server uses by default").containsKey(port.group());
            return replacements.get(port.group());
        });
        List<String> words = new ArrayList<>(List.of("bash", "-ec", script, "drill"));
        words.addAll(TestNode.Forked.java());
        return new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }
}
