package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Spring Boot applications with TernMQ's own library, packaged as their users package them and started by {@code java -jar} alone. Boot chooses the versions
 * of Netty, Jackson and the rest, and the jar has a class loader of its own.
 */
@Tag("soak")
class SpringBootJarTest {

    private static final long RUN_SECONDS_MAX = 300;

    @TempDir
    Path folder;

    @Test
    void withBoot3AnApplicationOpensEveryKindOfQueue() throws IOException, InterruptedException {
        opensEveryKindOfQueue("boot-3", Jdk.own());
    }

    @Test
    void withBoot4AnApplicationOpensEveryKindOfQueue() throws IOException, InterruptedException {
        opensEveryKindOfQueue("boot-4", Jdk.own());
    }

    private void opensEveryKindOfQueue(String boot, Jdk jdk) throws IOException, InterruptedException {
        String version = System.getProperty("ternmq.version");
        Path jar = Path.of(boot, "target", "ternmq-compatibility-" + boot + "-" + version + "-application.jar");
        assertThat(jar).as("packaged by 'mvn verify -Pfull'").exists();
        try (ServerProcess server = ServerProcess.start(Map.of())) {
            List<String> addresses = List.of("tern://" + server.address(), "file:" + folder.resolve("data"), "mem:");
            String said = run(jdk, jar, addresses);
            assertThat(addresses).allSatisfy(address -> assertThat(said).contains(address + ": 2 books for 20 euros"));
            assertThat(said).doesNotContain("DEBUG");
        }
    }

    private String run(Jdk jdk, Path jar, List<String> addresses) throws IOException, InterruptedException {
        Path said = folder.resolve("said");
        List<String> command =
                new ArrayList<>(List.of(jdk.command(), "-XX:+UseSerialGC", ServerProcess.QUICK_COMPILER, "-jar"));
        command.add(jar.toString());
        command.addAll(addresses);
        Process application = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(said.toFile())
                .start();
        try {
            assertThat(application.waitFor(RUN_SECONDS_MAX, TimeUnit.SECONDS))
                    .as("has ended; its output: %s", Files.readString(said))
                    .isTrue();
        } finally {
            application.destroyForcibly();
        }
        return Files.readString(said);
    }
}
