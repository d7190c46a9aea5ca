package io.ternmq.protocol.permit;

import java.util.BitSet;
import java.util.List;

/**
 * A ledger that is not stored, because it can ask all its holders, the shards. It lends nothing before a
 * <em>census</em>, which has two steps:
 * <ol>
 *   <li>The caller tells the census's id to the leader of every shard, which from then on ignores other grants.
 *   <li>After all have confirmed that, each of them reports with this id.
 * </ol>
 * No shard returns to an earlier id, so a deposed leader's ledger has lost all its holders before another one lends. A
 * shard's new leader knows no id, and so causes another census, in which its report replaces its predecessor's. Not
 * thread-safe.
 */
public final class CensusLedger {

    /** Reports that were sent before a census must not start the next one. */
    private static final long PAUSE_MS = 300;

    private final PermitLedger ledger;
    private final BitSet missing = new BitSet();
    private long id;
    private int shardCount;
    private boolean isAnnouncing;
    private boolean isAnnounced;
    private long announcedMs;
    private String obstacle = "not all shards have responded";

    /** @param sinceMs since when no other ledger lends */
    public CensusLedger(long sinceMs) {
        this.ledger = new PermitLedger(sinceMs);
    }

    /** Returns whether a report with this id and shard count calls for a census now. */
    public boolean needsCensus(long reportedId, int reportedShardCount, long nowMs) {
        long elapsedMs = Math.abs(nowMs - announcedMs);
        // A missing shard may have a new leader, which has no reason to report.
        boolean isStuck = !missing.isEmpty() && elapsedMs >= PermitLedger.SILENCE_MS;
        return !isAnnouncing && elapsedMs >= PAUSE_MS && (isStuck || !isCurrent(reportedId, reportedShardCount));
    }

    private boolean isCurrent(long reportedId, int reportedShardCount) {
        return isAnnounced && reportedId == id && reportedShardCount <= shardCount;
    }

    /** @param newId random, and not 0. Tell it to each shard at most once, and then call {@link #onAnnounced} */
    public void beginCensus(long newId, int newShardCount) {
        id = newId;
        shardCount = newShardCount;
        isAnnouncing = true;
        isAnnounced = false;
        missing.set(0, newShardCount);
        ledger.holders.clear(); // a new leader starts its sequence again
    }

    /** @param failure empty if every shard has confirmed the id */
    public void onAnnounced(String failure, long nowMs) {
        isAnnouncing = false;
        isAnnounced = failure.isEmpty();
        announcedMs = nowMs;
        obstacle = isAnnounced ? "not all shards have responded" : failure;
    }

    public PermitGrant exchange(int shard, long reportedId, int reportedShardCount, PermitReport report, long nowMs) {
        if (!isCurrent(reportedId, reportedShardCount)) {
            return PermitGrant.rejected(obstacle);
        }
        String holder = "shard " + shard;
        missing.clear(shard);
        if (missing.isEmpty()) {
            return ledger.exchange(holder, report, nowMs);
        }
        String reason = "shard " + missing.nextSetBit(0) + " has not reported its leases";
        return new PermitGrant(ledger.record(holder, report, nowMs), List.of(), reason);
    }
}
