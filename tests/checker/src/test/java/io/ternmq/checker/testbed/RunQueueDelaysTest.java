package io.ternmq.checker.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RunQueueDelaysTest {
    private static final String ON_ONE_CPU =
            "exec taskset -c $(sed -n 's/^Cpus_allowed_list:\\s*\\([0-9]*\\).*/\\1/p' /proc/self/status) sh -c \"$0\"";
    private static final String SPIN = "while :; do :; done";

    private final List<Process> started = new ArrayList<>();

    private List<ProcessHandle> start(String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", ON_ONE_CPU, script).start();
        started.add(process);
        return List.of(process.toHandle());
    }

    @AfterEach
    void stop() {
        started.forEach(Process::destroyForcibly);
    }

    @Test
    void aProcessThatCompetesForACpuIsDelayedAndABlockedOneIsNot() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/schedstat")), "needs Linux");
        List<ProcessHandle> blocked = start("read line");
        List<ProcessHandle> starved = start(SPIN);
        var _ = start(SPIN);

        // It takes another round if the first process has yet to block.
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            RunQueueDelays blockedBefore = RunQueueDelays.of(blocked);
            RunQueueDelays starvedBefore = RunQueueDelays.of(starved);
            await().until(() -> RunQueueDelays.of(starved).longestMicrosSince(starvedBefore) > 100_000);

            assertThat(blockedBefore.nanosByThread()).hasSize(1);
            assertThat(RunQueueDelays.of(blocked).longestMicrosSince(blockedBefore))
                    .isZero();
        });
    }
}
