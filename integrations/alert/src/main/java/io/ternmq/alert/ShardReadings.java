package io.ternmq.alert;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Reading;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads the sample of each shard. After one missed response a shard's previous sample is reused; after two the shard
 * counts as down, unless its leader merely runs an earlier version. One thread at a time.
 */
final class ShardReadings {
    private final Map<String, Reading> last = new HashMap<>();
    private final Set<String> missed = new HashSet<>();

    Reading read(String shard, Supplier<Reading> sample, Predicate<String> isLeaderOutdated) {
        try {
            Reading reading = sample.get();
            last.put(shard, reading);
            missed.remove(shard);
            return reading;
        } catch (AdminException unreachable) {
            Reading previous = last.getOrDefault(shard, Reading.unknown(shard));
            if (isLeaderOutdated.test(shard)) {
                missed.remove(shard);
                return previous;
            }
            return missed.add(shard) ? previous : previous.asUnreachable();
        }
    }
}
