package io.ternmq.jdbc.admin;

import io.ternmq.admin.common.FairKeyList;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.jdbc.admin.GroupProgress.PartitionLag;
import io.ternmq.jdbc.admin.GroupProgress.TopicLag;
import io.ternmq.jdbc.admin.LogRows.Location;
import io.ternmq.jdbc.consume.StoredProgress.Pending;
import io.ternmq.protocol.window.ParkedKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Counts the lag of a group's fair keys from its checkpoints, so that any process can list them. A checkpoint has only
 * offsets and hashes, so the keys are read from the log. One listing uses one instance.
 */
final class FairKeyCount {
    /** Bounds the messages that a listing reads. It reads those first that tell most. */
    private static final int READS_MAX = 10_000;

    private final LogRows rows;
    private final FairPolicy policy;
    private final long nowMs;
    private final FairKeyList list;
    private final Map<Long, String> keysByHash = new HashMap<>();
    private int readsLeft = READS_MAX;

    FairKeyCount(LogRows rows, FairPolicy policy, long nowMs) {
        this.rows = rows;
        this.policy = policy;
        this.nowMs = nowMs;
        this.list = new FairKeyList(policy);
    }

    FairKeyList of(List<TopicLag> topics) {
        List<PartitionLag> partitions = topics.stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(lag -> lag.messages() > 0)
                .toList();
        partitions.forEach(this::countParked);
        partitions.forEach(lag -> countPending(lag, true));
        partitions.forEach(lag -> countPending(lag, false));
        return list;
    }

    /** A parked range ends with a message of its key. Other partitions have the same hash for that key. */
    private void countParked(PartitionLag lag) {
        List<ParkedKey> ranges = lag.position().parked();
        Map<Location, String> lastKeys = read(
                lag,
                ranges.stream()
                        .filter(parked -> !keysByHash.containsKey(parked.key()))
                        .mapToLong(parked -> parked.endOffset() - 1));
        for (ParkedKey parked : ranges) {
            String key = keysByHash.computeIfAbsent(
                    parked.key(), hash -> lastKeys.get(new Location(lag.range(), parked.endOffset() - 1)));
            long count = parked.within(lag.range().begin(), lag.range().end()).count();
            if (key != null && count > 0) {
                list.add(key, count, 0);
            }
        }
    }

    private void countPending(PartitionLag lag, boolean inFlight) {
        read(
                        lag,
                        lag.pending().stream()
                                .filter(one -> isLeased(one) == inFlight)
                                .mapToLong(Pending::offset))
                .forEach((location, key) -> list.add(key, 1, inFlight ? 1 : 0));
    }

    private boolean isLeased(Pending message) {
        return message.attempts() > 0 && !message.isReleased() && message.untilMs() > nowMs;
    }

    /** Returns the key of each message that still exists, as far as the limit on reads allows. */
    private Map<Location, String> read(PartitionLag lag, LongStream offsets) {
        List<Location> locations = offsets.filter(offset ->
                        offset >= lag.range().begin() && offset < lag.range().end())
                .limit(readsLeft)
                .mapToObj(offset -> new Location(lag.range(), offset))
                .toList();
        readsLeft -= locations.size();
        return rows.fromProperties(locations, row -> FairPolicy.keyOf(row.all().get(policy.header())));
    }
}
