package io.ternmq.cluster.recovery;

import static io.ternmq.cluster.storage.ShardFiles.FREE_BYTES_MIN;

import io.ternmq.cluster.peer.NodeStatus;
import io.ternmq.cluster.replica.LogDamage;
import io.ternmq.cluster.replica.ShardHost;
import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.cluster.storage.ShardFiles;
import io.ternmq.log.CommitLog;
import io.ternmq.log.checkpoint.KeptIndexes;
import io.ternmq.log.fault.DivergentEntryException;
import io.ternmq.log.fault.LogOpenException;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.ShardLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.collections.MutableReference;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the local log from other replicas. Normally it appends the entries after the end of the local log. If that
 * log is damaged, obsolete or of another history, it replaces the log with a copy (a snapshot install).
 *
 * <p>Every step may be interrupted. A copy is assembled in a staging directory and then renamed, so the shard's
 * directory holds the old log, no log or the new log. The applied index is written last, so {@link RequiredLog} shows
 * at the next start whether work is left. Runs on the replica thread, or before that thread starts.
 */
public final class LogFetcher {
    private static final Logger LOG = LoggerFactory.getLogger(LogFetcher.class);
    private static final long PAUSE_MS = 300;
    private static final int LOG_INTERVAL_ROUNDS = 100;

    private final ShardHost host;
    private final Path directory;
    private final LongSupplier freeSpace;
    private final AppliedIndexTracker appliedIndexTracker;
    private final Members members;
    private final BooleanSupplier stopped;

    /** Takes over the configuration of the Raft entries that a fetch skips. */
    @FunctionalInterface
    public interface Members {
        /** Called before the applied index is stored. Returns once the configuration is on disk. */
        void skipTo(AppliedIndex index, RaftConfigurationProto configuration) throws IOException;
    }

    /** The local log, compared with a source's. */
    private enum Local {
        /** It now has everything that the source had. */
        COMPLETE,
        /** The source has deleted entries that it lacks, or they do not fit on the disk. */
        OBSOLETE,
        /** Like {@link #OBSOLETE}, and its indexes are still of use. */
        OUTDATED,
        DAMAGED,
        /** The logs do not fit together. The fault may be the source's. */
        DIVERGENT
    }

    /**
     * @param directory the shard's log directory
     * @param freeSpace the usable bytes on its disk
     */
    public LogFetcher(
            ShardHost host,
            Path directory,
            LongSupplier freeSpace,
            AppliedIndexTracker appliedIndexTracker,
            Members members,
            BooleanSupplier stopped) {
        this.members = members;
        this.host = host;
        this.directory = directory;
        this.freeSpace = freeSpace;
        this.appliedIndexTracker = appliedIndexTracker;
        this.stopped = stopped;
    }

    /** Like {@link #run(List, RequiredLog)}, and keeps everything that has been applied so far. */
    public AppliedIndex run(List<LogSource> sources) throws IOException {
        return run(
                sources,
                RequiredLog.upTo(
                        appliedIndexTracker.flushed().index(),
                        appliedIndexTracker.written().position()));
    }

    /**
     * Repeats {@link #run(List)} while that reduces the lag behind sources that keep growing. A node that joined with a
     * large lag would have to fetch it from the leader, which meanwhile keeps sending entries that the node rejects.
     *
     * @param lagBytes a round that fetches no more than this is the last
     */
    public void runUntilClose(List<LogSource> sources, long lagBytes) throws IOException {
        long previousBytes = Long.MAX_VALUE;
        while (true) {
            long start = appliedIndexTracker.flushed().position();
            long bytes = run(sources).position() - start;
            if (bytes <= lagBytes || bytes > previousBytes - previousBytes / 4) {
                return;
            }
            previousBytes = bytes;
        }
    }

    /**
     * Tries the leader and then each other source, until the local log is as complete as one of theirs and meets the
     * requirement. The log must be closed.
     *
     * @return the applied index reached
     * @throws IOException if this node is stopped or the disk fails
     */
    public AppliedIndex run(List<LogSource> sources, RequiredLog required) throws IOException {
        Map<String, String> problems = new TreeMap<>();
        for (int round = 0; !stopped.getAsBoolean(); round++) {
            for (LogSource source : leaderFirst(sources)) {
                try {
                    // A divergent log is replaced only after every source has had the chance to continue it.
                    return fetch(new LogTransfer(source, stopped, LogTransfer::sleep), required, round > 0);
                } catch (UnusableSourceException e) {
                    problems.put(source.name(), String.valueOf(e.getMessage()));
                }
            }
            if (round % LOG_INTERVAL_ROUNDS == 0) {
                LOG.warn("No other replica can provide the log yet, retrying: {}", problems);
            }
            LogTransfer.sleep(PAUSE_MS);
        }
        throw new IOException("stopped during log catch-up: " + problems);
    }

    /**
     * Only the leader decides which segments are freed, so only it can hold those that a copy still needs. Retention
     * can overtake a copy from a follower. Sources that do not respond go last, so that they delay a copy only once.
     */
    private static List<LogSource> leaderFirst(List<LogSource> sources) {
        List<LogSource> ordered = new ArrayList<>(sources);
        for (LogSource source : sources) {
            try {
                if (source.status().serves()) {
                    ordered.remove(source);
                    ordered.add(0, source);
                    break;
                }
            } catch (IOException unreachable) {
                ordered.remove(source);
                ordered.add(source);
            }
        }
        return ordered;
    }

    private AppliedIndex fetch(LogTransfer transfer, RequiredLog required, boolean replacesDivergent)
            throws IOException {
        NodeStatus source = transfer.status();
        AppliedIndex target = target(source, required);
        Local local = Local.OBSOLETE;
        if (Files.exists(directory.resolve("log"))) {
            var reached = new MutableReference<>(source);
            local = append(transfer, source, reached::set);
            target = target(reached.get(), required);
        }
        if (local == Local.DIVERGENT && !replacesDivergent) {
            throw new UnusableSourceException("its log diverges from the local log");
        }
        if (local != Local.COMPLETE) {
            replace(transfer, source, local);
        }
        ShardFiles.delete(ShardFiles.staging(directory));
        if (target.index() > appliedIndexTracker.flushed().index()) {
            members.skipTo(target, transfer.configuration(target.index()));
        }
        appliedIndexTracker.reset(target);
        LOG.info("Log catch-up from {} completed up to Raft index {}", transfer.name(), target.index());
        return target;
    }

    /**
     * Returns whether the disk has no room for the entries that would free the local segments, but would hold the
     * leader's log in their place. Thread-safe.
     */
    boolean fitsOnlyAsCopy(NodeStatus source) {
        long lagBytes = source.end().position() - appliedIndexTracker.written().position();
        if (!source.serves() || lagBytes <= 0 || appliedIndexTracker.flushed().index() < 0) {
            return false;
        }
        long freeBytes = freeSpace.getAsLong();
        return freeBytes < lagBytes + FREE_BYTES_MIN && ShardFiles.roomBytes(directory, freeBytes) >= source.logBytes();
    }

    /** Returns the applied index that holds once the local log has everything that the source has. */
    private AppliedIndex target(NodeStatus source, RequiredLog required) throws UnusableSourceException {
        if (!required.accepts(source.logId())) {
            throw new UnusableSourceException("its log belongs to another cluster");
        }
        AppliedIndex own = appliedIndexTracker.flushed();
        AppliedIndex theirs = source.flushed();
        long end = source.end().position();
        boolean isLongEnough = end >= required.position();
        if (isLongEnough && own.index() >= Math.max(theirs.index(), required.indexMin())) {
            return own;
        }
        // From a lower index than the local one, the local Raft log replays the difference.
        boolean isReplayed = theirs.index() < own.index();
        if ((isLongEnough || isReplayed) && theirs.index() >= required.indexMin() && end >= theirs.position()) {
            return theirs;
        }
        throw new UnusableSourceException("it has only reached position " + end + " and Raft index " + theirs.index()
                + ", and this node needs position " + required.position() + " and index " + required.indexMin());
    }

    /** @param onAppended gets the newest status of the source whose entries are on the local disk */
    private Local append(LogTransfer transfer, NodeStatus source, Consumer<NodeStatus> onAppended) throws IOException {
        boolean needsCopy = fitsOnlyAsCopy(source);
        try (ShardLog own = host.open(source.logId())) {
            CommitLog log = own.log();
            long end = log.end().position();
            if (LogDamage.of(log) != null) {
                return Local.DAMAGED;
            }
            if (log.logId() != source.logId()) {
                return end == 0 ? Local.OBSOLETE : Local.DIVERGENT;
            }
            Local behind = own.featureLevel().has(Feature.KEPT_INDEXES) ? Local.OUTDATED : Local.OBSOLETE;
            if (end < Math.max(source.startPosition(), source.gaps().end())) {
                return behind;
            }
            long sourceEnd = source.end().position();
            if (end >= sourceEnd) {
                // Without an applied index, nothing shows that the cluster has committed the additional entries.
                boolean isCommitted =
                        end == sourceEnd || appliedIndexTracker.flushed().index() >= 0;
                return isCommitted && transfer.hasSameHistory(log, source) ? Local.COMPLETE : Local.DIVERGENT;
            }
            if (needsCopy) {
                return transfer.hasSameHistory(log, source) ? behind : Local.DIVERGENT;
            }
            NodeStatus reached = transfer.follow(log, source, this::fitsOnlyAsCopy);
            log.fsync();
            onAppended.accept(reached);
            return Local.COMPLETE;
        } catch (LogOpenException e) {
            LOG.error("This node's log cannot be opened: {}", e.getMessage());
            return Local.DAMAGED;
        } catch (DivergentEntryException e) {
            LOG.warn("The log of {} does not continue the local log: {}", transfer.name(), e.getMessage());
            return Local.DIVERGENT;
        }
    }

    private void replace(LogTransfer transfer, NodeStatus source, Local local) throws IOException {
        long logBytes = transfer.awaitLogWithin(ShardFiles.roomBytes(directory, freeSpace.getAsLong()), source);
        LOG.info("Copying the log from {}: {} MiB", transfer.name(), logBytes >> 20);
        Path staging = ShardFiles.staging(directory);
        boolean isBehind = local == Local.OBSOLETE || local == Local.OUTDATED;
        if (isBehind && Files.exists(directory.resolve("log")) && !Files.exists(staging)) {
            ShardFiles.move(directory, staging); // the copy keeps the segments that the source still has
            if (local == Local.OUTDATED) {
                KeptIndexes.keep(DiskDirectory.open(staging));
            }
        } else if (isBehind) {
            ShardFiles.deleteLog(directory); // first, because the disk may be too small for both logs
        }
        if (appliedIndexTracker.flushed().index() < 0) {
            // The source has freed the entries that would show a common history, so only an applied index does.
            Files.deleteIfExists(staging.resolve(KeptIndexes.CHECKPOINT));
        }
        try {
            transfer.copyTo(staging);
            if (Files.exists(directory)) {
                Path aside = ShardFiles.moveAside(directory, ShardFiles.REPLACED_SUFFIX);
                if (local == Local.DIVERGENT) {
                    LOG.error(
                            "The local log has another history than the cluster's; moved it to {}. Keep it if other"
                                    + " nodes have lost data: it may hold the only copy of acknowledged messages",
                            aside);
                } else {
                    LOG.warn("The local log is corrupt; moved it to {}, which can be deleted", aside);
                }
            }
            ShardFiles.move(staging, directory);
        } catch (IOException e) {
            if (e instanceof UnusableSourceException) {
                LOG.warn("The copy from {} has failed, and will be resumed: {}", transfer.name(), e.getMessage());
            } else if (!stopped.getAsBoolean()) {
                ShardFiles.delete(staging); // the disk may be full
            }
            throw e;
        }
        String problem = verifyCopy(source);
        if (problem != null) {
            ShardFiles.deleteLog(directory);
            throw new UnusableSourceException("the copy of its log is unusable: " + problem);
        }
    }

    private @Nullable String verifyCopy(NodeStatus source) throws IOException {
        try (ShardLog copy = host.open(source.logId())) {
            CommitLog log = copy.log();
            String problem = log.logId() == source.logId()
                            && log.end().position() >= source.end().position()
                    ? LogDamage.of(log)
                    : "the source's log was replaced during the copy";
            // Without a checkpoint of its own, the next open would rebuild the indexes again.
            var _ = problem == null && log.checkpointNow(log.lastTimeMs());
            return problem;
        } catch (LogOpenException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
