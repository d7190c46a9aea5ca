package io.ternmq.checker.workload;

import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Payload;
import java.util.stream.Stream;

/**
 * Turns a small disk over with messages that expire within seconds. Now and then it fills a segment with messages that
 * stay, and in between it strews single ones, so that some segments are full, some empty, and some must be copied.
 */
final class ArchiveWorkload {
    private static final int BATCH_COUNT = 8;
    private static final int STEPS_PER_FULL_SEGMENT = 100;
    private static final int STEPS_PER_SINGLE = 6;
    private static final int BATCHES_PER_SEGMENT = 4;

    private int steps;

    void step(Actor actor) {
        String topic = steps++ % STEPS_PER_FULL_SEGMENT < BATCHES_PER_SEGMENT ? Topics.ARCHIVE : Topics.SHORT_LIVED;
        actor.sendBatch(Stream.generate(() -> Outgoing.of(topic, Payload.large(actor.nextId())))
                .limit(BATCH_COUNT)
                .toList());
        if (actor.random.nextInt(STEPS_PER_SINGLE) == 0) {
            Senders.plain(actor, Topics.ARCHIVE);
        }
    }
}
