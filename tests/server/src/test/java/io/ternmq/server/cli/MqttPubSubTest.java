package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.Programs;
import io.ternmq.server.ServerFixture;
import io.ternmq.tls.PemFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code tern pub} and {@code tern sub} as MQTT clients beside Mosquitto's, and in gomqctl's word order. */
final class MqttPubSubTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @TempDir
    private static Path folder;

    private static ServerFixture server;
    private static PemFiles pem;
    private static String mqttPort;

    private final CommandRun tern = new CommandRun();

    @BeforeAll
    static void start() throws Exception {
        pem = PemFiles.make(folder, "server", SystemEpochClock.INSTANCE.time());
        server = ServerFixture.start(
                folder.resolve("data"), "tls.certificate=" + pem.certificate(), "tls.key=" + pem.key());
        mqttPort = server.server().mqttPorts().get(0).toString();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String[] words(String commandLine) {
        return (commandLine + " --timeout 60s")
                .replace("SERVER", server.address())
                .replace("HTTP", "127.0.0.1:" + server.server().httpPorts().get(0))
                .replace("MQTT", "127.0.0.1:" + mqttPort)
                .replace("PEM", pem.certificate().toString())
                .split(" ");
    }

    private String run(String commandLine) {
        assertThat(tern.run(words(commandLine))).as(tern::err).isZero();
        return tern.out();
    }

    /** Starts a subscriber, and returns its output to come once it is ready. */
    private static CompletableFuture<String> subscribe(String commandLine) {
        var subscriber = new CommandRun();
        var output = CompletableFuture.supplyAsync(
                () -> subscriber.run(words(commandLine + " --wait 100s")) == 0 ? subscriber.out() : subscriber.err(),
                task -> new Thread(task).start());
        await().atMost(PATIENCE)
                .until(() -> output.isDone() || subscriber.err().matches("(?s).*(subscribed|following).*"));
        return output;
    }

    private static String mosquitto(String program, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(program, "-p", mqttPort, "-V", "5"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "a, 0, SERVER",
        "b, 1, mqtt://MQTT",
        "c, 2, SERVER --trust PEM",
        "d, 2, http://HTTP",
        "e, 1, https://HTTP --trust PEM"
    })
    void bothCommandsExchangeMessagesWithMosquitto(String name, int qos, String connect) throws Exception {
        Programs.assumeInstalled("mosquitto_pub");
        String options = " --qos " + qos + " --connect " + connect;
        run("pub home/" + name + "/lamp --body on --retain --property room=hall" + options);
        assertThat(mosquitto(
                        "mosquitto_sub",
                        "-t",
                        "home/" + name + "/#",
                        "-q",
                        "2",
                        "-C",
                        "1",
                        "-W",
                        "100",
                        "-F",
                        "%t %q %p %P"))
                .isEqualTo("home/" + name + "/lamp " + qos + " on room:hall\n");

        var withRetained = subscribe("sub home/" + name + "/+ --retain --json --count 3" + options);
        var liveOnly = subscribe("sub home/" + name + "/+ --count 1" + options);
        mosquitto("mosquitto_pub", "-t", "home/" + name + "/door", "-m", "open", "-q", "2");
        run("pub home/" + name + "/large --size 1MiB" + options);

        assertThat(liveOnly.get()).isEqualTo("home/" + name + "/door  open\n");
        assertThat(withRetained.get().lines().toList())
                .satisfiesExactly(
                        line -> assertThat(line).contains("\"retained\":true", "\"room\":\"hall\"", "\"body\":\"on\""),
                        line -> assertThat(line).contains("\"retained\":false", "\"qos\":" + qos),
                        line -> assertThat(line.length()).isGreaterThan(1 << 20));
    }

    @Test
    void manyMessagesOfQos2ArriveOnceEach() throws Exception {
        var received = subscribe("sub many/# --qos 2 --count 1500 --connect SERVER");
        assertThat(run("pub many/a --body x --count 1500 --qos 2 --connect SERVER"))
                .contains("sent 1500 messages");
        assertThat(received.get().lines()).hasSize(1_500);
    }

    @Test
    void theExamplesOfGomqctlWork() throws Exception {
        var first = subscribe("--topic A --connect SERVER sub --count 1");
        var second = subscribe("--connect=SERVER --qos 0 --retain 0 --topic=A sub --count 1");
        run("--topic A --connect SERVER pub hello wrold everyone");
        assertThat(List.of(first.get(), second.get())).allMatch(line -> line.endsWith("  hello wrold everyone\n"));

        run("--topic A --connect SERVER --qos 2 --retain 1 pub kept");
        assertThat(run("--topic A --connect SERVER --qos 1 --retain 1 sub --count 1"))
                .isEqualTo("A  kept\n");
        assertThat(run("--connect SERVER list A")).contains("hello wrold everyone", "kept");
        assertThat(run("sub A --from earliest --count 2 --connect http://HTTP")).contains("hello", "kept");
        assertThat(tern.run("--connect", server.address(), "version")).isZero();
    }

    @Test
    void rightsOnFiltersApplyAndRejectionsNameTheirReason(@TempDir Path own) {
        try (var secured = ServerFixture.start(own.resolve("data"))) {
            var commands = new ServerCommands(secured.address());
            String asAdmin = " --credentials " + own.resolve("admin");
            String asDevice = " --credentials " + own.resolve("device");
            commands.succeed("user create admin --role admin --save " + own.resolve("admin"));
            commands.succeed("user create device --save " + own.resolve("device") + asAdmin);
            commands.succeed("grant add device --publish d/${clientid}/# --subscribe d/${clientid}/#" + asAdmin);
            commands.succeed("pub d/8/state --body secret --retain" + asAdmin);

            commands.succeed("pub d/7/state --body own --retain --client-id 7" + asDevice);
            commands.fail("pub d/8/state --body forged --client-id 7" + asDevice);
            assertThat(commands.err()).contains("may not", "d/8/state", "0x87");
            commands.succeed("sub d/# --retain --client-id 7 --wait 1s" + asDevice);
            assertThat(commands.out()).doesNotContain("secret");
            commands.succeed("sub d/# --retain --client-id 7 --count 1" + asDevice);
            assertThat(commands.out()).isEqualTo("d/7/state  own\n");
            for (String clientId : List.of("7", "+", "#", "8/state")) {
                commands.fail("sub d/8/state --retain --client-id " + clientId + asDevice);
                assertThat(commands.err()).contains("subscription rejected", "0x87");
            }
            commands.fail("mqtt retained" + asDevice);
            commands.fail("mqtt delete-retained #" + asDevice);
            assertThat(commands.err()).contains("the role operator");
        }
    }
}
