package io.ternmq.checker.workload;

import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.OffsetCommitter;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** Commits the offset behind each new message. It first reads all offsets, so that no commit hides a loss. Not thread-safe. */
final class OffsetWorkload {
    private final OffsetCommitter committer;

    OffsetWorkload(KafkaClient kafka) {
        committer = new OffsetCommitter(kafka, Topics.OFFSETS, Topics.OFFSETS);
    }

    void step(Actor actor) {
        Optional<Client.Receipt> sent = actor.send(Topics.OFFSETS, actor.payload(Payload.Plan.SUCCEED));
        if (fetch(actor) && sent.isPresent()) {
            String partition = sent.get().partition();
            long next = sent.get().offset() + 1;
            Outcome _ = actor.change(
                    operation(actor, Type.OFFSET_COMMIT).at(partition, next), () -> committer.commit(partition, next));
        }
    }

    private boolean fetch(Actor actor) {
        long startMicros = Time.nowMicros();
        try {
            committer
                    .fetch()
                    .forEach((partition, offset) -> actor.recorder()
                            .record(
                                    operation(actor, Type.OFFSET_FETCH).at(partition, offset),
                                    Outcome.OK,
                                    startMicros));
            return true;
        } catch (KafkaException e) {
            actor.recorder()
                    .record(operation(actor, Type.OFFSET_FETCH).detail(e.toString()), Outcome.FAILED, startMicros);
            return false;
        }
    }

    private static Operation.Builder operation(Actor actor, Type type) {
        return actor.operation(type).topic(Topics.OFFSETS).group(Topics.OFFSETS);
    }
}
