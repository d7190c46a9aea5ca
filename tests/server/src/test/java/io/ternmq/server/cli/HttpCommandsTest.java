package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.fixtures.FreePorts;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import io.ternmq.web.TernConsole;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands with {@code --connect http://...}. */
class HttpCommandsTest {

    @TempDir
    private Path folder;

    @Test
    void onAServer() throws IOException {
        try (var server = ServerFixture.start(folder.resolve("data"));
                TernMQ mq = PatientClient.open("tern://" + server.address())) {
            var tern = new ServerCommands(
                    "http://127.0.0.1:" + server.server().httpPorts().get(0) + "/");
            everydayCommandsWork(tern, mq);
            DatabaseCommandsTest.replacesAndCancelsAKeyedJob(tern);

            Path admin = folder.resolve("admin.credentials");
            Path shop = folder.resolve("shop.credentials");
            tern.succeed("user create admin --role admin --save " + admin);
            tern.fail("topic list");
            assertThat(tern.err()).contains("--token or --credentials");
            tern.succeed("user create shop --save " + shop + " --credentials " + admin);
            tern.fail("topic delete orders --credentials " + shop);
            tern.fail("list orders --credentials " + shop);
            tern.fail("pub orders --body x --credentials " + shop);
            var remoting = new ServerCommands(server.address());
            remoting.succeed("health --credentials " + shop);
            remoting.fail("health");
            tern.succeed("audit --credentials " + admin);
            assertThat(tern.out()).contains("admin  user put shop");
            tern.succeed("topic describe orders --credentials " + admin);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"file", "postgresql"})
    void onTheConsoleOfAnApplication(String engine) {
        TernMQBuilder queue = engine.equals("file")
                ? TernMQ.at("file:" + folder)
                : TernMQ.at(DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("over_http"));
        try (TernMQ mq = queue.open();
                TernConsole console =
                        TernConsole.of(mq).port(0).directory(folder).start()) {
            everydayCommandsWork(new ServerCommands(console.url().toString()), mq);
        }
    }

    @Test
    void healthNamesAFullDiskOverEitherProtocol() throws IOException {
        try (var server = ServerFixture.start(
                folder.resolve("data"), "http.port=" + FreePorts.take(), "log.reserve-size=1024GiB")) {
            for (String address : List.of(
                    server.address(),
                    "http://127.0.0.1:" + server.server().httpPorts().get(0))) {
                var tern = new ServerCommands(address);
                tern.succeed("health");
                assertThat(tern.out()).contains("degraded", "disk full");
            }
        }
    }

    @Test
    void aWrongAddressIsNamed() throws IOException {
        var invalid = new ServerCommands("http://");
        invalid.misuse("topic list");
        assertThat(invalid.err()).contains("--connect");

        String url;
        try (var server = ServerFixture.start(folder.resolve("data"), "http.port=" + FreePorts.take())) {
            url = "http://127.0.0.1:" + server.server().httpPorts().get(0);
            new ServerCommands(url).misuse("bench");
            var elsewhere = new ServerCommands(url + "/elsewhere");
            elsewhere.fail("topic list");
            assertThat(elsewhere.err()).contains("/elsewhere");
        }
        var stopped = new ServerCommands(url);
        stopped.fail("health");
        assertThat(stopped.out()).contains("down", "cannot connect to " + url);
    }

    private static void everydayCommandsWork(ServerCommands tern, TernMQ mq) {
        tern.succeed("health");
        assertThat(tern.out()).isEqualTo("up\n");
        tern.succeed("topic create orders --queues 1");
        tern.succeed("pub orders --tag paid --key 42 --property colour=red --body first --json");
        String id = tern.json().text("id", "");
        tern.succeed("pub orders --body second");
        tern.succeed("pub orders --body later --delay 1h --json");
        assertThat(tern.json().text("recallHandle", "")).isNotEmpty();
        tern.succeed("schedule put hourly --every 1h --topic beats");
        tern.succeed("schedule list");
        assertThat(tern.out()).contains("hourly", "every PT1H", "beats");
        tern.succeed("timer list --json");
        assertThat(tern.out()).contains("orders");

        tern.succeed("list orders --from-time 2020-01-01 --json");
        assertThat(tern.bodies()).containsExactly("first", "second");
        tern.succeed("list orders --from-offset 1 --json");
        assertThat(tern.bodies()).containsExactly("second");
        tern.succeed("list orders --key 42 --json");
        assertThat(tern.json().text("id", "")).isEqualTo(id);
        tern.succeed("list orders --json --id " + id);
        assertThat(tern.json().object("properties").text("colour", "")).isEqualTo("red");
        tern.fail("list order");
        assertThat(tern.err()).contains("did you mean 'orders'?");

        tern.succeed("sub orders --group billing --from earliest --tag paid --count 1 --wait 30s --json");
        assertThat(tern.json().text("id", "")).isEqualTo(id);
        assertThat(tern.json().text("tag", "")).isEqualTo("paid");
        tern.succeed("sub orders --group late --count 1 --wait 30s");
        tern.fail("sub orders --group newcomer --from latest --count 1 --wait 100ms");
        tern.succeed("pub orders --body third");
        tern.succeed("sub orders --group newcomer --count 1 --wait 30s --json");
        assertThat(tern.bodies()).containsExactly("third");

        try (Receiver receiver = mq.receiver("failing", "orders").open()) {
            receiver.receive(1, Duration.ofMinutes(1)).get(0).deadLetter();
        }
        await().until(() -> mq.admin().deadLetters("failing").unresolved() == 1);
        tern.succeed("dlq show failing --json");
        assertThat(tern.json().text("id", "")).isEqualTo(id);
    }
}
