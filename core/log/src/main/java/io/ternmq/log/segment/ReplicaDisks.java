package io.ternmq.log.segment;

import org.agrona.concurrent.EpochClock;

/**
 * What a leader knows about the disks of the other replicas. A follower cannot reject an entry, so the leader must
 * reject sends and free space on its behalf. Without replicas, nothing is limited. Thread-safe.
 */
public final class ReplicaDisks {
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** A replica repeats its request for a smaller log several times a second. */
    private static final long REQUEST_MS_MAX = 30_000;

    private final EpochClock clock;
    private volatile Follower quorum = Follower.UNKNOWN;
    private long wantedBytes = UNLIMITED;
    private long wantedMs;

    /**
     * The disk of a follower.
     *
     * @param fullPosition the log position at which it is full. Unlike a number of free bytes, this stays valid while
     *     the log grows, and includes the follower's lag
     * @param keptBytes the files of freed segments, which the follower deletes when it needs their space
     * @param address its host and port in this shard; empty if not known
     */
    public record Follower(long fullPosition, long keptBytes, String address) {
        public static final Follower UNKNOWN = new Follower(UNLIMITED, 0, "");
    }

    public ReplicaDisks(EpochClock clock) {
        this.clock = clock;
    }

    /** Sets the fullest follower without which there is no quorum. */
    public void setQuorum(Follower fullest) {
        quorum = fullest;
    }

    /** Returns that follower's free space once it has the log up to a position, or {@link #UNLIMITED}. */
    public long freeBytesAt(long position) {
        long fullPosition = quorum.fullPosition;
        return fullPosition == UNLIMITED ? UNLIMITED : Math.max(0, fullPosition - position);
    }

    /** Returns that follower's {@link Follower#keptBytes}. */
    public long keptBytes() {
        return quorum.keptBytes;
    }

    /** Returns that follower's {@link Follower#address}. */
    public String address() {
        return quorum.address;
    }

    /** Call when a replica cannot catch up, because its disk holds a log of at most this size. */
    public synchronized void requestSmallerLog(long bytes) {
        // The largest request is served first. A smaller one may be impossible, and must not hide it.
        if (wantedLogBytes() == UNLIMITED || bytes >= wantedBytes) {
            wantedBytes = bytes;
            wantedMs = clock.time();
        }
    }

    /** Returns the size of the log that a replica waits for, or {@link #UNLIMITED}. */
    public synchronized long wantedLogBytes() {
        return Math.abs(clock.time() - wantedMs) > REQUEST_MS_MAX ? UNLIMITED : wantedBytes;
    }
}
