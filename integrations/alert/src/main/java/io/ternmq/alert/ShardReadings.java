package io.ternmq.alert;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.Reading;
import io.ternmq.admin.ServerAdmin;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads the sample of each shard. After one missed response a shard's previous sample is reused; after two the shard
 * counts as down. One thread at a time.
 */
final class ShardReadings {
    private final Map<String, Reading> last = new HashMap<>();
    private final Set<String> missed = new HashSet<>();

    List<Reading> read(ServerAdmin admin, Set<AlertMetric> metrics) {
        return admin.shards().stream().map(shard -> read(admin, shard, metrics)).toList();
    }

    private Reading read(ServerAdmin admin, String shard, Set<AlertMetric> metrics) {
        try {
            Reading reading = admin.shard(shard).monitor().reading(metrics);
            last.put(shard, reading);
            missed.remove(shard);
            return reading;
        } catch (AdminException unreachable) {
            Reading previous = last.getOrDefault(shard, Reading.unknown(shard));
            return missed.add(shard) ? previous : previous.asUnreachable();
        }
    }
}
