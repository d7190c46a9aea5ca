package io.ternmq.server.wiring.cluster;

import io.ternmq.node.ShardHandle;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a node has caught up with every shard's leader since it started or was cut off. Until then it must
 * not report ready, or a rolling update would stop the next node while this one cannot confirm writes. Later lag does
 * not count, because a burst of writes would otherwise take all followers out of their load balancer. Thread-safe.
 */
final class CatchUpLatch {
    /** Longer than an election takes. */
    private static final long CUT_OFF_NS = TimeUnit.SECONDS.toNanos(3);

    /** After this time, a shard that has lost its quorum no longer keeps the node from serving the other shards. */
    private static final long LEADERLESS_NS_MAX = TimeUnit.SECONDS.toNanos(15);

    /** How far this node's copy of a shard is. */
    enum Progress {
        LEADERLESS,
        BEHIND,
        CURRENT;

        static Progress of(ShardHandle shard) {
            if (shard.hasCaughtUp()) {
                return CURRENT;
            }
            return shard.state() == ShardHandle.State.LEADERLESS ? LEADERLESS : BEHIND;
        }
    }

    private final BitSet caughtUp = new BitSet();
    private long[] ledNs = {};
    private long anyLedNs;
    private volatile boolean isCaughtUp;

    /** @param shards by number; a shard that is added while this node is ready does not make it unready */
    synchronized void update(List<Progress> shards, long nowNs) {
        boolean isFirst = ledNs.length == 0;
        int knownCount = ledNs.length;
        if (knownCount < shards.size()) {
            ledNs = Arrays.copyOf(ledNs, shards.size());
            Arrays.fill(ledNs, knownCount, ledNs.length, nowNs);
            caughtUp.set(knownCount, ledNs.length, isCaughtUp);
        }
        boolean isAnyLed = shards.stream().anyMatch(shard -> shard != Progress.LEADERLESS);
        if (isAnyLed || isFirst) {
            anyLedNs = nowNs;
        } else if (nowNs - anyLedNs >= CUT_OFF_NS) {
            caughtUp.clear();
        }
        boolean isWaiting = false;
        for (int number = 0; number < shards.size(); number++) {
            Progress progress = shards.get(number);
            // While no shard has a leader, this node is the one that is cut off.
            if (isFirst || !isAnyLed || progress != Progress.LEADERLESS) {
                ledNs[number] = nowNs;
            }
            if (progress == Progress.CURRENT) {
                caughtUp.set(number);
            }
            isWaiting |= !caughtUp.get(number) && nowNs - ledNs[number] < LEADERLESS_NS_MAX;
        }
        isCaughtUp = !isWaiting;
    }

    boolean isCaughtUp() {
        return isCaughtUp;
    }
}
