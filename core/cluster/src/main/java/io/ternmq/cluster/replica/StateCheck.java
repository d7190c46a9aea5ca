package io.ternmq.cluster.replica;

import io.ternmq.shard.ShardLog;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Detects state divergence between replicas. The leader periodically appends a trailer to a batch. The trailer holds a
 * digest of one part of the leader's state, computed with that batch applied. Its layout is the part number (2 bytes),
 * then the digest (8 bytes). The trailer is shorter than any log entry, so older versions ignore it.
 */
final class StateCheck {
    static final int BYTES = Short.BYTES + Long.BYTES;

    private static final long INTERVAL_MS = 1_000;

    private long nextMs;
    private int nextPart;
    private volatile boolean hasDiverged;

    /** Returns the trailer for the batch being committed; null if none is due or available. Shard thread only. */
    @Nullable
    ByteBuffer ofLeader(ShardLog log, long nowMs) {
        if (nowMs < nextMs && nowMs >= nextMs - INTERVAL_MS) {
            return null;
        }
        int part = nextPart;
        OptionalLong digest = log.digest(part);
        if (digest.isEmpty()) {
            return null;
        }
        nextMs = nowMs + INTERVAL_MS;
        nextPart = (part + 1) % ShardLog.digestParts();
        return ByteBuffer.allocate(BYTES)
                .putShort((short) part)
                .putLong(digest.getAsLong())
                .flip();
    }

    /**
     * Returns whether the local state differs from the leader's digest.
     *
     * @param rest the bytes of the batch after its entries
     * @param log the log with that batch applied
     */
    boolean differs(ByteBuffer rest, ShardLog log) {
        if (rest.remaining() != BYTES) {
            return false;
        }
        int part = rest.getShort();
        long expected = rest.getLong();
        boolean differs =
                part >= 0 && part < ShardLog.digestParts() && log.digest(part).orElse(expected) != expected;
        if (differs) {
            hasDiverged = true;
        }
        return differs;
    }

    /** Returns whether the state has ever differed. Thread-safe. */
    boolean hasDiverged() {
        return hasDiverged;
    }
}
