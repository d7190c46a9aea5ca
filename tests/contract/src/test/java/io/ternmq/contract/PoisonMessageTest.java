package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A message that kills its consumer's process, which is restarted each time. */
@Tag("soak")
class PoisonMessageTest {

    private static final List<String> INNOCENT = List.of("a1", "a2", "a3", "b1", "b2");

    /** A queue that dies with its consumer may not have stored the first attempt. */
    private static final int CRASHES_MAX = DyingWorker.ATTEMPTS + 1;

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @TempDir
    Path folder;

    /** All cases run at once, because each mostly waits for leases to expire. */
    @Test
    @Timeout(600)
    void itAloneIsDeadLetteredAtTheLimitOfTheConsumerOrTheGroup() throws InterruptedException, ExecutionException {
        String database = DatabaseServer.shared(DatabaseKind.POSTGRESQL).url();
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            List<Future<?>> cases = new ArrayList<>();
            for (String group : List.of("consumer", "group")) {
                for (String address : List.of("file:" + folder.resolve(group), database, SERVER.address())) {
                    cases.add(threads.submit(() -> check(address, group)));
                }
            }
            for (Future<?> each : cases) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private boolean check(String address, String group) throws IOException, InterruptedException {
        try (TernMQ mq = DyingWorker.open(address, group)) {
            mq.admin().putTopic(group + "-a", 2);
            mq.admin().putTopic(group + "-b", 1);
            if (group.equals("group")) {
                mq.admin().configureGroup(group, settings -> settings.attempts(DyingWorker.ATTEMPTS));
            }
            INNOCENT.forEach(
                    body -> mq.send(Message.to(group + "-" + body.charAt(0)).body(body)));
            mq.send(Message.to(group + "-a").body("poison"));
        }
        Path output = Files.createTempFile(folder, group, ".log");
        int status = DyingWorker.KILLED;
        for (int crashes = 0; status == DyingWorker.KILLED && crashes <= CRASHES_MAX; crashes++) {
            status = runWorker(address, group, output);
        }
        String log = address + ", limit of the " + group + ":\n" + Files.readString(output);
        assertThat(status).as(log).isZero();
        INNOCENT.forEach(body -> assertThat(log).contains("handled " + body));
        assertThat(log).doesNotContain("poison in attempt " + (DyingWorker.ATTEMPTS + 1));
        try (TernMQ mq = DyingWorker.open(address, group);
                Reader deadLetters = mq.reader(mq.admin().deadLetterTopic(group))
                        .startAt(StartAt.EARLIEST)
                        .open()) {
            assertThat(deadLetters.read(32, Duration.ofSeconds(20)))
                    .as(log)
                    .singleElement()
                    .satisfies(letter -> {
                        assertThat(letter.text()).isEqualTo("poison");
                        assertThat(letter.property("FAILURE")).get().asString().contains("the consumer died");
                    });
        }
        return true;
    }

    private static int runWorker(String address, String group, Path output) throws IOException, InterruptedException {
        Process worker = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx128m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:MetaspaceSize=128m",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DyingWorker.class.getName(),
                        address,
                        group)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start();
        try {
            return worker.waitFor();
        } finally {
            worker.destroyForcibly();
        }
    }
}
