package io.ternmq.checker.workload;

import io.ternmq.TernMQException;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;
import java.util.Map;

/**
 * Overwrites and deletes a few keys, and then leaves them alone, so that their last values must survive many
 * compactions. The values are large, to fill segments. Not thread-safe.
 */
final class CompactionWorkload {
    private static final int KEYS = 3;
    private static final int SENDS_PER_PREFIX = 15;

    private static final Map<String, String> SETTINGS = Map.of(
            "min.compaction.lag.ms",
            "1000",
            "max.compaction.lag.ms",
            "3000",
            "min.cleanable.dirty.ratio",
            "0.1",
            "delete.retention.ms",
            "20000");

    private final JavaClient client;
    private boolean isConfigured;
    private String prefix = "";
    private int sends;

    CompactionWorkload(JavaClient client) {
        this.client = client;
    }

    void step(Actor actor) {
        if (sends++ % SENDS_PER_PREFIX == 0) {
            prefix = actor.nextId();
            isConfigured = isConfigured || tryConfigure();
        }
        Payload payload = Payload.large(actor.nextId());
        Outgoing value = Outgoing.of(Topics.COMPACTED, payload)
                .with(Field.ID, payload.id())
                .with(Field.KEY, prefix + "-" + actor.random.nextInt(KEYS))
                .with(Field.SECOND_KEY, "");
        var _ = actor.send(payload, actor.random.nextInt(5) == 0 ? value.asTombstone() : value);
    }

    /** A run with an upgrade rejects the settings until it is finalized. */
    private boolean tryConfigure() {
        try {
            client.createTopic(Topics.COMPACTED, SETTINGS);
            return true;
        } catch (TernMQException notYet) {
            return false;
        }
    }
}
