package io.ternmq.alert;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Reading;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads the metric sample of each shard. If a shard fails to respond once, its previous sample is reused. After two
 * failures in a row, the shard counts as down. Not thread-safe.
 */
final class ShardReadings {
    private final Map<String, Reading> last = new HashMap<>();
    private final Set<String> missed = new HashSet<>();

    Reading read(String shard, Supplier<Reading> sample) {
        try {
            Reading reading = sample.get();
            last.put(shard, reading);
            missed.remove(shard);
            return reading;
        } catch (AdminException unreachable) {
            Reading previous = last.getOrDefault(shard, Reading.unknown(shard));
            return missed.add(shard) ? previous : previous.asUnreachable();
        }
    }
}
