package io.ternmq.cluster.leader;

import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.leader.LeaderMonitor.Leader;
import io.ternmq.cluster.peer.StatusServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderMonitorTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int NO_LEADER = 0;

    @TempDir
    private Path directory;

    private final AtomicReference<Leader> leader = new AtomicReference<>();
    private final List<Integer> servingPorts = new CopyOnWriteArrayList<>();
    private final List<Long> answeredRequests = new CopyOnWriteArrayList<>();
    private final LeaderMonitor monitor = new LeaderMonitor(
            leader::get,
            node -> servingPorts.add(node == null ? NO_LEADER : node.ports().get(0)),
            status -> answeredRequests.add(status.timeMs()),
            () -> 0,
            System::currentTimeMillis,
            null);

    @AfterEach
    void closeMonitor() {
        monitor.close();
    }

    /** Each abandoned request would cost the busy leader another connection and TLS handshake. */
    @Test
    void aBusyLeaderGetsTimeToRespond() throws IOException {
        try (var busy = new StatusServer(directory)) {
            monitor.start();
            follow(busy);

            busy.respondOn(delayedExecutor(500, MILLISECONDS));
            long firstSlow = busy.requestCount() + 1L;

            await().atMost(PATIENCE).until(() -> answeredRequests.stream().anyMatch(number -> number > firstSlow));
            assertThat(servingPorts).containsExactly(busy.port());
        }
    }

    @Test
    void aSilentLeaderIsDroppedOnceAnotherIsElected() throws IOException {
        try (var silent = new StatusServer(directory.resolve("silent"));
                var elected = new StatusServer(directory.resolve("elected"))) {
            monitor.start();
            follow(silent);
            var responses = new CopyOnWriteArrayList<Runnable>();
            silent.respondOn(responses::add);
            await().atMost(PATIENCE).until(() -> !responses.isEmpty());

            follow(elected);
            silent.respondOn(Runnable::run);
            responses.forEach(Runnable::run);
            int answeredCount = answeredRequests.size();
            await().atMost(PATIENCE).until(() -> answeredRequests.size() > answeredCount);

            assertThat(servingPorts).containsExactly(silent.port(), NO_LEADER, elected.port());
        }
    }

    private void follow(StatusServer node) {
        leader.set(new Leader(node.peer(), node.group()));
        await().atMost(PATIENCE).until(() -> servingPorts.contains(node.port()));
    }
}
