package io.ternmq.checker.workload;

import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;

/**
 * Overwrites and deletes a few keys, and then leaves them alone, so that their last values must survive many
 * compactions. The values are large, to fill segments. Not thread-safe.
 */
final class CompactionWorkload {
    private static final int KEYS = 3;
    private static final int SENDS_PER_PREFIX = 15;

    private String prefix = "";
    private int sends;

    void step(Actor actor) {
        if (sends++ % SENDS_PER_PREFIX == 0) {
            prefix = actor.nextId();
        }
        Payload payload = Payload.large(actor.nextId());
        Outgoing value = Outgoing.of(Topics.COMPACTED, payload)
                .with(Field.ID, payload.id())
                .with(Field.KEY, prefix + "-" + actor.random.nextInt(KEYS))
                .with(Field.SECOND_KEY, "");
        var unused = actor.send(payload, actor.random.nextInt(5) == 0 ? value.asTombstone() : value);
    }
}
