package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.Console;
import io.ternmq.server.ServerFixture;
import io.ternmq.server.settings.StandbyPlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/** {@code tern server --standby} in this JVM, which becomes a server when it is promoted. */
final class InProcessStandby implements AutoCloseable {
    private final ServerCommands tern = new ServerCommands("");
    private final CompletableFuture<Optional<ServerFixture>> server = new CompletableFuture<>();
    private final Path data;
    private final StandbyRun run;

    private volatile boolean isStopped;

    InProcessStandby(Path data, Object source, String... settings) throws IOException {
        this.data = data;
        String[] all = Stream.concat(Stream.of(settings), Stream.of("standby.source=" + source))
                .toArray(String[]::new);
        var context = new CommandContext(
                Console.system(), SystemEpochClock.INSTANCE, SystemNanoClock.INSTANCE, new ServerCommandParts());
        run = new StandbyRun(StandbyPlan.of(ServerFixture.settings(data, all)), context);
        new Thread(() -> {
                    try {
                        Optional<ServerFixture> started = run.follow(() -> isStopped, true)
                                ? Optional.of(ServerFixture.start(data, all))
                                : Optional.empty();
                        run.onServing();
                        server.complete(started);
                    } catch (IOException | RuntimeException e) {
                        server.completeExceptionally(e);
                        CloseHelper.quietClose(run);
                    }
                })
                .start();
    }

    /** Runs a subcommand of {@code tern standby}, and returns its exit status. */
    int run(String words) {
        return tern.alone(("standby " + words + " --json --data " + data).split(" ", -1));
    }

    String output() {
        return tern.out() + tern.err();
    }

    /** Waits until the standby has an entry that is at least as new as the time. */
    void awaitDataOf(Instant time) {
        DocumentedCluster.patiently().atMost(Duration.ofSeconds(40)).untilAsserted(() -> {
            assertThat(run("status")).as(output()).isZero();
            assertThat(Instant.parse(tern.json().text("dataTime", "")))
                    .isAfterOrEqualTo(time.truncatedTo(ChronoUnit.MILLIS));
        });
    }

    /** Returns whether the switch was planned. */
    boolean promote(String options) {
        assertThat(run("promote" + options)).as(output()).isZero();
        return Boolean.TRUE.equals(tern.json().toMap().get("planned"));
    }

    ServerFixture server() {
        return server.join().orElseThrow();
    }

    @Override
    public void close() throws IOException {
        isStopped = true;
        server.exceptionally(failure -> Optional.empty()).join().ifPresent(ServerFixture::close);
        run.close();
    }
}
