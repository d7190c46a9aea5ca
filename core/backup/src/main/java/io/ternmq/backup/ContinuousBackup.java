package io.ternmq.backup;

import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.shard.SiteFence;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the rounds of a site, and obeys its fence, for as long as this node leads the metadata shard. Each has a
 * thread, so that a slow upload cannot delay the fence. Both retry without end. Thread-safe.
 */
final class ContinuousBackup {
    static final long ROUND_MS = 500;
    static final long FENCE_POLL_MS = 1_000;

    /** A lag beyond this is a problem. It is longer than an election. */
    private static final long LAG_MS_MAX = 10_000;
    /** How often the standbys' reports are read, and the newest backup is looked for. */
    private static final long CHECK_MS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger(ContinuousBackup.class);

    private final SiteState state;
    private final Supplier<BackupStore> stores;
    private final Supplier<ServerAdmin> owner;
    private final Runnable requestBackup;
    private final BackupPacer pacer;
    private final EpochClock clock;

    /** The store has everything that was acknowledged until this time of the shard. */
    private volatile long storedMs;

    private volatile String failure = "the destination is slower than the sends, or does not respond";
    private volatile String fenceFailure = "";

    /** @param requestBackup starts an ordinary backup, unless one is running or has just failed */
    ContinuousBackup(
            SiteState state, Supplier<BackupStore> stores, Supplier<ServerAdmin> owner, Runnable requestBackup) {
        this.state = state;
        this.stores = stores;
        this.owner = owner;
        this.requestBackup = requestBackup;
        this.clock = state.shard().node().clock();
        this.pacer = new BackupPacer(0, clock);
        this.storedMs = nowMs();
    }

    void start() {
        Thread unusedRounds =
                Bounded.start("tern-backup-rounds", () -> repeat(new Rounds()::step, problem -> failure = problem));
        Thread unusedFence = Bounded.start(
                "tern-backup-fence", () -> repeat(new FenceWatch()::step, problem -> fenceFailure = problem));
    }

    void stop() {
        pacer.stop();
    }

    private long nowMs() {
        return state.shard().broker().timeMs();
    }

    long lagMs() {
        return state.isFenced() ? 0 : Math.max(0, nowMs() - storedMs);
    }

    List<HealthProblem> problems() {
        String reason = lagMs() > LAG_MS_MAX
                ? "is behind: " + failure
                : !fenceFailure.isEmpty() && !state.isFenced() ? "cannot look for a fence: " + fenceFailure : null;
        return reason == null
                ? List.of()
                : List.of(ProblemKind.BACKUP_BEHIND.at("", "the continuous backup " + reason));
    }

    private interface Step {
        /** Returns the pause before the next step. */
        long run() throws IOException;
    }

    private void repeat(Step step, Consumer<String> failures) {
        try {
            for (long pauseMs = 0; ; ) {
                pacer.pause(pauseMs);
                try {
                    pauseMs = step.run();
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    failures.accept(Objects.requireNonNullElse(e.getMessage(), e.toString()));
                    pauseMs = ROUND_MS;
                }
            }
        } catch (IOException stopped) {
            // The next leader continues.
        }
    }

    private final class Rounds {
        private final BackupStore store = stores.get();
        private @Nullable RoundWriter writer;
        private String history = "";
        private long checkedMs;

        long step() throws IOException {
            long beginMs = nowMs();
            ServerAdmin source = owner.get();
            if (writer == null) {
                Site unused =
                        source.backups().follow(store.location(), StandbyReports.lowestLevel(existing(), clock.time()));
                history = Objects.requireNonNull(source.backups().status().history());
                writer = new RoundWriter(store, history);
                checkedMs = beginMs;
            }
            try {
                if (!writer.write(source)) {
                    return 0;
                }
            } catch (GapException gap) {
                if (state.isFenced()) {
                    return CHECK_MS; // the next site continues the rounds
                }
                if (gap.isDivergence()) {
                    state.leaveHistory(history);
                    writer = null;
                    LOG.warn(
                            "The backups begin a new history, because this log does not continue {}: {}",
                            history,
                            gap.getMessage());
                }
                requestBackup.run();
                throw gap;
            }
            storedMs = beginMs;
            if (beginMs - checkedMs >= CHECK_MS && !state.isFenced()) {
                checkedMs = beginMs;
                check(source);
            }
            return Math.max(0, ROUND_MS - (nowMs() - beginMs));
        }

        /** Only a backup creates a missing directory. */
        private BackupStore existing() throws IOException {
            try {
                List<String> unused = BackupManifest.ids(store);
                return store;
            } catch (NoSuchFileException missing) {
                requestBackup.run();
                throw missing;
            }
        }

        private void check(ServerAdmin source) throws IOException {
            Site unused = source.backups().follow(store.location(), StandbyReports.lowestLevel(store, clock.time()));
            if (BackupManifest.ids(store).isEmpty()) {
                requestBackup.run();
            }
        }
    }

    private final class FenceWatch {
        private final BackupStore store = stores.get();
        private boolean isComplete;

        long step() throws IOException {
            Site site = state.site();
            if (site == null || isComplete) {
                return FENCE_POLL_MS;
            }
            String successor = state.shard().broker().catalog().table().get(SiteFence.KEY);
            Fence fence = successor == null ? Fence.read(store, site.id()) : new Fence(site.id(), "", successor, "");
            fenceFailure = "";
            if (fence != null) {
                String unused = fence.apply(owner.get());
                isComplete = true;
                LOG.warn("A standby has replaced this site, which accepts no more sends. Restart it with --standby");
            }
            return FENCE_POLL_MS;
        }
    }
}
