package io.ternmq.http.shards;

import io.ternmq.admin.Reading;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fetches the other shards' samples for alerting on the metadata shard. After one missed response a shard's previous
 * sample is reused; after two the shard counts as down. One admin thread at a time.
 */
final class ShardReadings {
    static final String PATH = HttpCall.BASE + "/alerts/reading";

    private final Map<String, Reading> last = new HashMap<>();
    private final Map<String, Integer> missedResponses = new HashMap<>();

    /** Blocks until all shards have responded or failed. */
    List<Reading> read(Shards cluster, MemoryLimit.Share memory) {
        ShardRequest request = ShardRequest.newGet(PATH, ShardToken.OWNER, memory);
        return cluster.client().request(cluster.others(), request).join().stream()
                .map(this::reading)
                .toList();
    }

    private Reading reading(ShardResponse response) {
        String shard = response.from().broker();
        if (response.isSuccess()) {
            Reading reading = Json.read(response.body().getBytes(), Reading.class);
            last.put(shard, reading);
            missedResponses.remove(shard);
            return reading;
        }
        Reading previous = last.getOrDefault(shard, Reading.unknown(shard));
        return missedResponses.merge(shard, 1, Integer::sum) == 1 ? previous : previous.asUnreachable();
    }
}
