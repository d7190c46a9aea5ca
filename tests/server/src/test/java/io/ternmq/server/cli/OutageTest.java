package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import io.ternmq.server.ChildJvm;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that is restarted while lines are sent to it. */
class OutageTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private final CommandRun pub = new CommandRun();

    @Test
    void linesWaitWhileTheServerIsAwayAndEachIsStoredOnce() throws Exception {
        ServerFixture server = ServerFixture.startOnReservedPort(folder.resolve("data"));
        String address = server.address();
        String port = address.substring(address.indexOf(':') + 1);
        var lines = new PipedOutputStream();
        try {
            var input = new PipedInputStream(lines);
            CompletableFuture<Integer> status = CompletableFuture.supplyAsync(
                    () -> pub.runWithInput(input, "pub", "logs", "--json", "--connect", address));
            write(lines, "one");
            await().atMost(PATIENCE).until(() -> pub.out().lines().count() == 1);
            server.close();
            write(lines, "two");
            write(lines, "three");
            await().atMost(PATIENCE).until(() -> pub.err().contains("; retrying until it succeeds"));
            server = ServerFixture.start(folder.resolve("data"), "broker.port=" + port);
            await().atMost(PATIENCE).until(() -> pub.out().lines().count() == 3);
            lines.close();
            assertThat(status.join()).isEqualTo(ExitStatus.OK);
            assertThat(pub.err().lines()).hasSize(2);
            List<String> ids = pub.out().lines().map(OutageTest::id).toList();
            var list = new CommandRun();
            list.run("list", "logs", "--json", "--connect", address);
            assertThat(list.out().lines().map(OutageTest::id)).containsExactlyInAnyOrderElementsOf(ids);
        } finally {
            server.close();
        }
    }

    @Test
    void linesWithAKeyKeepTheirOrderWhenTheServerIsKilled() throws Exception {
        int port = NodePorts.find(1).get(0);
        String address = "127.0.0.1:" + port;
        var start = new ProcessBuilder(ChildJvm.tern(
                        "server",
                        "--port=" + port,
                        "--data=" + folder.resolve("data"),
                        "--set=grpc.enabled=false",
                        "--set=mqtt.enabled=false"))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile());
        List<String> lines =
                IntStream.range(0, 100_000).mapToObj(i -> "line-" + i).toList();
        var server = new AtomicReference<>(start.start());
        var input = new ByteArrayInputStream(String.join("\n", lines).getBytes(StandardCharsets.UTF_8)) {
            private boolean hasKilled;

            @Override
            public synchronized int read(byte[] bytes, int index, int length) {
                if (!hasKilled && pos > count / 2) {
                    hasKilled = true;
                    server.get().destroyForcibly().onExit().join();
                    assertThatCode(() -> server.set(start.start())).doesNotThrowAnyException();
                }
                return super.read(bytes, index, length);
            }
        };
        try {
            await().atMost(PATIENCE)
                    .until(() -> pub.run("topic", "create", "logs", "--connect", address) == ExitStatus.OK);

            assertThat(pub.runWithInput(input, "pub", "logs", "--key", "k", "--connect", address))
                    .isEqualTo(ExitStatus.OK);

            var tern = new ServerCommands(address);
            tern.succeed("list logs --max 200000");
            assertThat(tern.out()
                            .lines()
                            .map(line -> line.substring(line.indexOf("line-")))
                            .toList())
                    .isEqualTo(lines);
        } finally {
            server.get().destroyForcibly().waitFor();
        }
    }

    @Test
    void linesAreSentWhileTheInputPausesWithinALine() throws Exception {
        var lines = new PipedOutputStream();
        try (ServerFixture server = ServerFixture.start(folder.resolve("data"))) {
            var input = new PipedInputStream(lines);
            lines.write(("whole\n".repeat(50) + "hal").getBytes(StandardCharsets.UTF_8));
            CompletableFuture<Integer> status = CompletableFuture.supplyAsync(
                    () -> pub.runWithInput(input, "pub", "logs", "--connect", server.address()));

            new ServerCommands(server.address()).succeed("sub logs --group g --count 50 --wait 60s");

            write(lines, "f");
            lines.close();
            assertThat(status.join()).isEqualTo(ExitStatus.OK);
            assertThat(pub.out()).contains("sent 51 messages");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1m", "0"})
    void aBusyServerGetsAllMessagesOrTheCountIsThatOfTheStoredOnes(String retryFor) {
        try (ServerFixture server = ServerFixture.start(folder.resolve("data"), "memory.in-flight-size=8MiB")) {
            var tern = new ServerCommands(server.address());
            tern.succeed("topic create orders");
            List<CommandRun> senders = Stream.generate(CommandRun::new).limit(4).toList();
            List<String> command =
                    List.of("pub", "orders", "--size", "1MiB", "--count", "12", "--json", "--timeout", "60s");
            String[] arguments = Stream.concat(
                            command.stream(), Stream.of("--retry-for", retryFor, "--connect", server.address()))
                    .toArray(String[]::new);
            List<CompletableFuture<Integer>> running = senders.stream()
                    .map(sender -> CompletableFuture.supplyAsync(
                            () -> sender.run(arguments), work -> new Thread(work).start()))
                    .toList();
            running.forEach(CompletableFuture::join);

            long reported = senders.stream()
                    .mapToLong(sender -> sender.out().lines().count())
                    .sum();
            tern.succeed("topic describe orders");
            assertThat(tern.out()).contains(" " + reported + " messages");
            assertThat(reported).isBetween(retryFor.equals("0") ? 0L : 48L, 48L);
        }
    }

    @Test
    void linesGoToTheServerThatIsNamedNextWhenOneIsGone() throws Exception {
        ServerFixture gone = ServerFixture.startOnReservedPort(folder.resolve("gone"));
        var lines = new PipedOutputStream();
        try (ServerFixture left = ServerFixture.start(folder.resolve("left"))) {
            new CommandRun().run("topic", "create", "logs", "--connect", left.address());
            var input = new PipedInputStream(lines);
            String addresses = "tern://" + gone.address() + "," + left.address();
            CompletableFuture<Integer> status = CompletableFuture.supplyAsync(
                    () -> pub.runWithInput(input, "pub", "logs", "--json", "--connect", addresses));
            write(lines, "one");
            await().atMost(PATIENCE).until(() -> pub.out().lines().count() == 1);
            gone.close();
            write(lines, "two");
            await().atMost(PATIENCE).until(() -> pub.out().lines().count() == 2);
            lines.close();
            assertThat(status.join()).isEqualTo(ExitStatus.OK);
            var list = new CommandRun();
            list.run("list", "logs", "--json", "--connect", left.address());
            assertThat(list.out()).contains("two");
        }
    }

    private static void write(PipedOutputStream lines, String line) throws IOException {
        lines.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        lines.flush();
    }

    private static String id(String line) {
        return JsonObject.read(line).text("id", "");
    }
}
