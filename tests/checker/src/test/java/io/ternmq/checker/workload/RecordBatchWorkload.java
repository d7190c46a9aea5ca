package io.ternmq.checker.workload;

import io.ternmq.checker.client.Codec;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Payload.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends Kafka's record batches, which the server stores whole, with each codec in turn. Not thread-safe. */
final class RecordBatchWorkload {
    /** Consumers that pay a request for each message take only this tag. */
    static final String SELECTED_TAG = "paid";

    /** The first batches fill one partition, so that it starts its second index block of 4,096 during the faults. */
    private static final int FILLING_BATCHES = 15;

    private static final int FILLING_RECORDS = 240;
    private static final int RECORDS_MIN = 8;
    private static final int RECORDS_MAX = 40;
    private static final int SELECTED_RECORDS = 4;
    private static final int KEYS = 8;
    private static final int STEPS_PER_PREFIX = 5;

    private int steps;

    void events(Actor actor) {
        while (steps < FILLING_BATCHES) {
            send(
                    actor,
                    Stream.generate(() -> event(actor, Plan.SUCCEED, 0).with(Field.TAG, "shipped"))
                            .limit(FILLING_RECORDS));
        }
        int count = actor.random.nextInt(RECORDS_MIN, RECORDS_MAX);
        int firstSelected = actor.random.nextInt(count - SELECTED_RECORDS + 1);
        int otherKey = actor.random.nextInt(KEYS);
        // The queue index stores runs of one tag, and changes its layout if there are many.
        boolean mixesTags = actor.random.nextInt(5) == 0;
        send(actor, IntStream.range(0, count).mapToObj(i -> {
            Plan plan = actor.random.nextInt(15) == 0 ? Plan.FAIL_ONCE : Plan.SUCCEED;
            Outgoing event = event(actor, plan, actor.random.nextInt(3) == 0 ? otherKey : 0);
            boolean isSelected = i >= firstSelected && i < firstSelected + SELECTED_RECORDS;
            return mixesTags ? event : event.with(Field.TAG, isSelected ? SELECTED_TAG : "shipped");
        }));
    }

    private static Outgoing event(Actor actor, Plan plan, int key) {
        return Outgoing.of(Topics.EVENTS, actor.payload(plan)).orderedBy(actor.name() + "-" + key);
    }

    void plain(Actor actor, String topic) {
        send(
                actor,
                Stream.generate(() -> Outgoing.of(topic, actor.payload(Plan.SUCCEED)))
                        .limit(RECORDS_MIN));
    }

    /** Overwrites or deletes only some keys of earlier batches, so that compaction removes parts of those. */
    void compacted(Actor actor) {
        List<Outgoing> records = new ArrayList<>();
        for (int key = 0; key < KEYS; key += 1 + actor.random.nextInt(2)) {
            Payload payload = actor.payload(Plan.SUCCEED);
            Outgoing value = Outgoing.of(Topics.COMPACTED, payload)
                    .with(Field.ID, payload.id())
                    .with(Field.KEY, actor.name() + "-" + steps / STEPS_PER_PREFIX + "-" + key);
            records.add(actor.random.nextInt(5) == 0 ? value.asTombstone() : value);
        }
        send(actor, records.stream());
    }

    private void send(Actor actor, Stream<Outgoing> records) {
        Codec codec = Codec.inTurn(++steps);
        actor.sendBatch(records.map(record -> record.with(Field.CODEC, codec == Codec.NONE ? "" : codec.name()))
                .toList());
    }
}
