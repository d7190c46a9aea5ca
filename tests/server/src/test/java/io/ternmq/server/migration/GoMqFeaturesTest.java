package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.await;
import static io.ternmq.server.migration.Features.connect;
import static io.ternmq.server.migration.Features.stored;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.TernMQ;
import io.ternmq.server.HttpApi;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.cli.CommandRun;
import io.ternmq.server.registry.RegistryFixture;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** GoMQ's description, example by example, against a server. Its leader and members are in {@link LmqFeaturesTest}. */
@Tag("soak")
class GoMqFeaturesTest {
    private static ServerFixture server;

    @BeforeAll
    static void start(@TempDir Path data) {
        server = ServerFixture.start(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String run(CommandRun tern, String options, String command) {
        String words = options + " --connect " + server.address() + " " + command + " --timeout 60s";
        assertThat(tern.run(words.strip().split(" "))).as(tern::err).isZero();
        return tern.out();
    }

    private static String gomqctl(String options, String command) {
        return run(new CommandRun(), options, command);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--topic A", "--topic B --qos 0", "--topic C --qos 1", "--topic D --qos 2"})
    void publishSubscribeAndListAtEveryQos(String options) {
        var subscriber = new CommandRun();
        var received = CompletableFuture.supplyAsync(
                () -> run(subscriber, options, "sub --count 1 --wait 60s"), work -> new Thread(work).start());
        await().until(() -> received.isDone() || subscriber.err().matches("(?s).*(subscribed|following).*"));

        gomqctl(options, "pub hello wrold everyone");

        assertThat(received.join()).endsWith("hello wrold everyone\n");
        assertThat(gomqctl("", "list " + options.split(" ", -1)[1])).contains("hello wrold everyone");
    }

    @Test
    void aRetainedMessageReachesALaterSubscriber() {
        gomqctl("--topic state --qos 1 --retain 1", "pub on");
        assertThat(gomqctl("--topic state --qos 1 --retain 1", "sub --count 1 --wait 60s"))
                .isEqualTo("state  on\n");
    }

    @Test
    void versionAndHelp() {
        var tern = new CommandRun();
        assertThat(tern.run("version")).isZero();
        assertThat(tern.out()).containsIgnoringCase("tern");
        assertThat(tern.run("help")).isZero();
        assertThat(tern.out()).contains("pub", "sub", "list", "version");
    }

    @Test
    void httpPort() throws Exception {
        var http = new HttpApi(server.server().httpPorts().get(0), "");
        http.json("POST", "/pub", "{\"topic\": \"web\", \"body\": \"by HTTP\", \"qos\": 1}");
        assertThat(http.text("GET", "/messages?topic=web", "")).contains("by HTTP");
        assertThat(http.text("GET", "/version", "")).isNotBlank();
    }

    @Test
    void clientExampleWithSeveralTopics() {
        List<String> received = new CopyOnWriteArrayList<>();
        try (TernMQ mq = connect("tern://" + server.address())) {
            mq.send(Message.to("first").id("4a6f").key("key").body("hello world"));
            mq.send(Message.to("second").id("4a70").body("again"));
            mq.consumer("customer")
                    .on(
                            "first",
                            message -> received.add(
                                    message.id() + " " + message.key().orElseThrow()))
                    .on("second", message -> received.add(message.id() + " " + message.text()))
                    .start();
            await().untilAsserted(() -> assertThat(received).containsExactlyInAnyOrder("4a6f key", "4a70 again"));
        }
    }

    @Test
    void compactionKeepsTheLatestMessageOfAKey(@TempDir Path data) {
        try (var small = ServerFixture.start(
                        data, "log.segment-size=64KiB", "log.checkpoint-size=64KiB", "log.retention-time=1s");
                TernMQ mq = connect("tern://" + small.address())) {
            assertThat(new CommandRun()
                            .run(
                                    "topic",
                                    "create",
                                    "prices",
                                    "--queues",
                                    "1",
                                    "--cleanup",
                                    "compaction",
                                    "--timeout",
                                    "60s",
                                    "--connect",
                                    small.address()))
                    .isZero();
            mq.send(Message.to("prices").key("tea").body("3"));
            mq.send(Message.to("prices").key("tea").body("4"));
            byte[] incompressible = new byte[64_000];
            new Random(1).nextBytes(incompressible);
            await().untilAsserted(() -> {
                mq.send(Message.to("filler").body(incompressible));
                assertThat(stored(mq, "prices")).containsExactly("4");
            });
        }
    }

    @Test
    void instancesRegisterInEtcd(@TempDir Path folder) throws Exception {
        Features.clientsFindTheServerInARegistry(RegistryFixture.Kind.ETCD, folder);
    }
}
