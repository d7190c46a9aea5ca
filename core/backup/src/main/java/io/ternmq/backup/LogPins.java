package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin.Base;
import io.ternmq.admin.BackupAdmin.Extent;
import io.ternmq.admin.BackupAdmin.PinnedLog;
import io.ternmq.admin.BackupAdmin.ShardEnd;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.log.DataFormat;
import io.ternmq.log.LogPin;
import io.ternmq.log.fault.SegmentFreedException;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.TransactionalId;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.StateCommand;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The pins that backups hold on one shard's log. Thread-safe; blocks on the shard and the disk. */
final class LogPins implements AutoCloseable {
    static final int COUNT_MAX = LimitKind.RUNNING_BACKUPS.max();

    /** An idle pin is released after this time, so that a crashed backup does not block retention. */
    static final long IDLE_MS_MAX = TimeUnit.MINUTES.toMillis(5);

    /** The error code of a read whose segment was deleted for its space. A new pin does not list that segment. */
    static final String SEGMENT_FREED = "segment-freed";

    private static final long CHECK_MS = TimeUnit.SECONDS.toMillis(30);
    private static final int TRIES_MAX = 5;
    private static final Logger LOG = LoggerFactory.getLogger(LogPins.class);

    private final LocalShard shard;
    private final Map<Long, Held> pins = new HashMap<>();
    private boolean isChecking;
    private boolean isClosed;

    private record Held(LogPin log, long usedMs) {}

    interface Read<T> {
        T from(LogPin log) throws IOException;
    }

    LogPins(LocalShard shard) {
        this.shard = shard;
    }

    PinnedLog pin() {
        Shard source = shard.broker().shard();
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            long start = source.stats().startPosition();

            long timeMs = flush();
            LogPin log;
            try {
                log = source.pinLog();
            } catch (IOException e) {
                throw unreadable(e);
            }
            // Retry if the log start has moved: a segment may already be gone although its deletion is not committed
            // yet.
            if (source.stats().startPosition() == start) {
                long id = add(log);
                try {
                    return describe(id, log, timeMs);
                } catch (RuntimeException e) {
                    release(id);
                    throw e;
                }
            }
            close(log);
        }
        throw RejectedException.busy();
    }

    /** Confirms leadership, commits the consumer offsets and all earlier changes, and returns the shard's time. */
    private long flush() {
        return new ShardAccess(shard.broker())
                .<Long>execute(outcome -> StateCommand.read(outcome, decision -> {
                    decision.progress().requestFlush();
                    return decision.nowMs();
                }));
    }

    ShardEnd end() {
        Shard source = shard.broker().shard();
        long timeMs = flush();
        long position = source.durableEnd();
        Catalog catalog = source.catalog();
        return new ShardEnd(
                source.logId(),
                position,
                timeMs,
                source.clockHistory().text(),
                DataFormat.of(source.featureLevel()),
                keyFingerprint(),
                catalog.table().getOrDefault(BackupHistory.RESTORE_ID, ""),
                coordinatesTransactions());
    }

    /** Reads entries with a pin that lasts only for the call. */
    LogPin.Run readOnce(long position, int bytesMax) {
        Shard source = shard.broker().shard();
        long end = source.stats().committedPosition();
        if (position < 0 || position >= end) {
            throw AdminException.invalid("position: " + position + " (expected: 0.." + (end - 1) + ")");
        }
        try (LogPin log = source.pinEntries()) {
            if (log.extents().stream().noneMatch(extent -> extent.begin() <= position && position < extent.end())) {
                throw new SegmentFreedException(position);
            }
            return log.read(position, bytesMax);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private PinnedLog describe(long id, LogPin log, long timeMs) {
        return new PinnedLog(
                id,
                DataFormat.of(shard.broker().catalog().featureLevel()),
                log.logId(),
                timeMs,
                log.extents().stream()
                        .map(extent -> new Extent(extent.begin(), extent.end()))
                        .toList(),
                log.bases().stream()
                        .map(base -> new Base(
                                base.position(),
                                base.startPosition(),
                                base.timeMs(),
                                base.bytes(),
                                LogRanges.extents(base.deleted())))
                        .toList(),
                keyFingerprint(),
                shard.broker().shard().clockHistory().text(),
                coordinatesTransactions(),
                LogRanges.extents(log.deleted()));
    }

    /** Call after pinning, since the first transaction may be decided just before that. */
    private boolean coordinatesTransactions() {
        return shard.number() == 0
                && new ShardAccess(shard.broker())
                        .<Boolean>execute(outcome -> StateCommand.read(
                                outcome, decision -> decision.state().table().count(TransactionalId.STORED) > 0));
    }

    private synchronized long add(LogPin log) {
        if (isClosed || pins.size() >= COUNT_MAX) {
            if (!isClosed) {
                shard.memory().limits().hit(LimitKind.RUNNING_BACKUPS, "");
            }
            close(log);
            throw new AdminException(
                    AdminException.Kind.BUSY,
                    "busy",
                    "backups: " + pins.size() + " running, which is the limit; wait for one to finish");
        }
        long id = ThreadLocalRandom.current().nextLong();
        pins.put(id, new Held(log, shard.broker().timeMs()));
        if (!isChecking) {
            checkLater();
        }
        return id;
    }

    <T> T read(long id, Read<T> read) {
        try {
            return read.from(use(id));
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    private synchronized LogPin use(long id) {
        Held held = pins.computeIfPresent(
                id, (same, before) -> new Held(before.log, shard.broker().timeMs()));
        if (held == null) {
            throw new AdminException(
                    AdminException.Kind.NOT_FOUND,
                    "unknown-pin",
                    "pin: " + id + " (expected: one that was used within five minutes, at the same leader)");
        }
        return held.log;
    }

    private static AdminException unreadable(IOException cause) {
        if (cause instanceof SegmentFreedException) {
            return new AdminException(AdminException.Kind.NOT_FOUND, SEGMENT_FREED, String.valueOf(cause.getMessage()));
        }
        return new AdminException(
                AdminException.Kind.UNAVAILABLE, "stopped", "the log cannot be read: " + cause.getMessage());
    }

    void release(long id) {
        Held held;
        synchronized (this) {
            held = pins.remove(id);
        }
        if (held != null) {
            close(held.log);
        }
    }

    private synchronized void checkLater() {
        isChecking = !pins.isEmpty();
        if (isChecking) {
            shard.node().internalCaller().callerLoop().later(CHECK_MS, this::expire);
        }
    }

    /** Releases the pins that are no longer used. */
    synchronized void expire() {
        long nowMs = shard.broker().timeMs();
        for (long id : List.copyOf(pins.keySet())) {
            if (nowMs - Objects.requireNonNull(pins.get(id)).usedMs > IDLE_MS_MAX) {
                LOG.warn(
                        "A backup of {} has been idle for too long; unpinning the log",
                        shard.identity().brokerName());
                release(id);
            }
        }
        checkLater();
    }

    private static void close(LogPin log) {
        try {
            log.close();
        } catch (IOException e) {
            LOG.warn("Failed to close a checkpoint after a backup: {}", e.toString());
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(pins.keySet()).forEach(this::release);
    }

    /** The secrets are in the metadata shard. */
    private String keyFingerprint() {
        return shard.number() == 0 ? shard.node().authentication().neededKeyFingerprint() : "";
    }
}
