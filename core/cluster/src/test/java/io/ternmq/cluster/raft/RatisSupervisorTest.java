package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RatisSupervisorTest {
    private final Node node = new Node();
    private long nowMs;
    private final RatisSupervisor supervisor = new RatisSupervisor(() -> TimeUnit.MILLISECONDS.toNanos(nowMs), node);

    private void runFor(long ms) {
        for (long endMs = nowMs + ms; nowMs < endMs && node.failure.isEmpty(); nowMs += 100) {
            supervisor.check();
        }
    }

    @Test
    void occasionalStopsAreRestartedIndefinitely() {
        for (int stops = 1; stops <= 3 * RatisSupervisor.RESTARTS_MAX; stops++) {
            node.running = false;
            runFor(2 * RatisSupervisor.STABLE_MS);
            assertThat(node.restarts).isEqualTo(stops);
        }
        assertThat(node.failure).isEmpty();
    }

    @Test
    void theNodeFailsWhenRestartsDoNotHelp() {
        node.running = false;
        node.canStart = false;
        runFor(RatisSupervisor.STABLE_MS);
        assertThat(node.restarts).isEqualTo(RatisSupervisor.RESTARTS_MAX);
        assertThat(node.failure).contains("stopped again");
    }

    @Test
    void aFullDiskIsWaitedFor() {
        node.running = false;
        node.waiting = true;
        runFor(10 * RatisSupervisor.STABLE_MS);
        assertThat(node.restarts).isZero();
        node.waiting = false;
        runFor(2 * RatisSupervisor.CHECK_MS);
        assertThat(node.running).isTrue();
        assertThat(node.failure).isEmpty();
    }

    private static final class Node implements RatisSupervisor.Actions {
        private boolean running = true;
        private boolean waiting;
        private boolean canStart = true;
        private int restarts;
        private String failure = "";

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public boolean isWaiting() {
            return waiting;
        }

        @Override
        public boolean isRemoved() {
            return false;
        }

        @Override
        public void restart() throws IOException {
            restarts++;
            if (!canStart) {
                throw new IOException("port taken");
            }
            running = true;
        }

        @Override
        public void fail(String reason) {
            failure = reason;
        }
    }
}
