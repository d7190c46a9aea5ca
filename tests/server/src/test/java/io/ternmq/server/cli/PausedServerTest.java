package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.server.NodePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Freezes a server, as a long garbage collection or the migration of a virtual machine does. */
@Tag("soak")
class PausedServerTest {

    @Test
    void clientsWaitForAsLongAsTheirTimeoutAllows(@TempDir Path directory) throws Exception {
        int port = NodePorts.find(1).get(0);
        String address = "127.0.0.1:" + port;
        var server = new TestNode.Forked(
                List.of(
                        "--port",
                        Integer.toString(port),
                        "--data",
                        directory.resolve("data").toString()),
                directory.resolve("server.log"));
        ExecutorService clients = Executors.newCachedThreadPool();
        try (TernMQ mq =
                TernMQ.at("tern://" + address).set("request.timeout", "120s").open()) {
            server.awaitReady();
            succeed("pub orders --body first", address);

            server.signal("STOP");
            List<Future<String>> waiting = Stream.of(
                            "pub orders --body second",
                            "sub orders --group billing --from earliest --count 1 --json",
                            "topic list")
                    .map(command -> clients.submit(() -> succeed(command, address)))
                    .toList();
            Future<?> created = clients.submit(() -> mq.admin().putTopic("payments", 1));
            CommandRun impatient = new CommandRun();
            assertThat(impatient.run("topic", "list", "--timeout", "4s", "--connect", address))
                    .isNotEqualTo(ExitStatus.OK);
            server.signal("CONT");

            for (Future<String> output : waiting) {
                assertThat(output.get()).contains("orders");
            }
            assertThat(created).succeedsWithin(TestNode.TIMEOUT);
            assertThat(impatient.err()).contains(address + " did not respond");
        } finally {
            clients.shutdownNow();
            server.kill();
        }
    }

    private static String succeed(String command, String address) {
        CommandRun tern = new CommandRun();
        assertThat(tern.run((command + " --timeout 120s --connect " + address).split(" ")))
                .as(tern::err)
                .isEqualTo(ExitStatus.OK);
        return tern.out();
    }
}
