package io.ternmq.shard.record;

import io.ternmq.protocol.send.JobOutcome;

/**
 * Keeps the outcome of a request until the given time, so that a retry gets it too, also from another leader.
 *
 * @param id the hash of the request, or of the id of the message that it has stored ({@code SendIdentity})
 */
public record JobDecided(String topic, MessageId id, JobOutcome outcome, long untilMs) implements JobRecord {
    static final int KIND = 50;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        id.encode(out.string(topic));
        out.intValue(outcome.code()).longValue(untilMs);
    }

    public static JobDecided decode(RecordInput in) {
        return new JobDecided(in.string(), MessageId.decode(in), JobOutcome.ofCode(in.intValue()), in.longValue());
    }
}
