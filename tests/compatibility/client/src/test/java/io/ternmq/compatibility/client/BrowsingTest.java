package io.ternmq.compatibility.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.server.cli.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands that read without a group also work on Apache RocketMQ, which {@code against-rocketmq} starts. */
class BrowsingTest {
    @RegisterExtension
    static final TestServer SERVER = new TestServer();

    @TempDir
    private Path directory;

    @Test
    void listAndSubPrintATopicsMessages() throws Exception {
        String topic = SERVER.name("orders");
        try (TernMQ mq = SERVER.open()) {
            mq.admin().putTopic(topic, 2);
            mq.send(Message.to(topic).key("41").body("one book"));
            mq.send(Message.to(topic).key("42").body("two books"));
        }

        assertThat(tern("list", topic, "--key", "42")).contains("two books").doesNotContain("one book");
        assertThat(tern("sub", topic, "--from", "earliest", "--count", "2", "--wait", "60s"))
                .contains("one book", "two books");
    }

    private String tern(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--connect", SERVER.hostPort(), "--timeout", "60s"));
        Path output = directory.resolve("output");
        Process tern = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(tern.waitFor()).as(Files.readString(output)).isZero();
        return Files.readString(output);
    }
}
