package io.ternmq.cluster.raft;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts Ratis whenever it has stopped. Ratis stops after a failed write, a state machine failure, or a vote
 * response that requests a shutdown. If a restart cannot help, the node fails so that its process exits. Replica
 * thread only.
 */
public final class RatisSupervisor {
    private static final Logger LOG = LoggerFactory.getLogger(RatisSupervisor.class);

    static final long CHECK_MS = 1_000;
    static final long RESTART_PAUSE_MS = 5_000;
    static final int RESTARTS_MAX = 5;

    /** Once Ratis has run for this long, the restart count is reset. */
    static final long STABLE_MS = 60_000;

    private final NanoClock clock;
    private final Actions actions;
    private long nextNs;
    private long restartedNs;
    private int restarts;

    public interface Actions {
        boolean isRunning();

        /** @return whether Ratis cannot run yet for a reason that is handled elsewhere, such as a full disk */
        boolean isWaiting();

        /** @return whether the leader's configuration lacks this node */
        boolean isRemoved();

        void restart() throws IOException;

        void fail(String reason);
    }

    public RatisSupervisor(NanoClock clock, Actions actions) {
        this.clock = clock;
        this.actions = actions;
        this.nextNs = clock.nanoTime();
    }

    public void check() {
        long nowNs = clock.nanoTime();
        if (nowNs - nextNs < 0) {
            return;
        }
        nextNs = nowNs + TimeUnit.MILLISECONDS.toNanos(CHECK_MS);
        if (actions.isRunning() || actions.isWaiting()) {
            if (nowNs - restartedNs > TimeUnit.MILLISECONDS.toNanos(STABLE_MS)) {
                restarts = 0;
            }
        } else if (actions.isRemoved()) {
            actions.fail(
                    "it was removed from the cluster, or replaced. To add it again, start it with an empty data directory");
        } else if (restarts == RESTARTS_MAX) {
            actions.fail(
                    "Raft replication stopped again after " + RESTARTS_MAX + " restarts; the log above has the cause");
        } else {
            restart();
        }
    }

    private void restart() {
        restarts++;
        LOG.warn("Raft replication has stopped: restart {} of at most {}", restarts, RESTARTS_MAX);
        try {
            actions.restart();
        } catch (IOException | RuntimeException e) {
            LOG.warn("Raft replication could not be restarted", e);
        }
        restartedNs = clock.nanoTime();
        nextNs = restartedNs + TimeUnit.MILLISECONDS.toNanos(RESTART_PAUSE_MS);
    }
}
