package io.ternmq.shard.record;

import io.ternmq.shard.catalog.TopicConfig;

/** Creates or updates a topic. {@code queueNos} lists all its queues by id, including new ones. */
@SuppressWarnings("ArrayRecordComponent") // written once, read by apply; never compared
public record TopicPut(TopicConfig config, int[] queueNos) implements ControlRecord {
    static final int KIND = 1;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(config.name())
                .intValue(config.readQueues())
                .intValue(config.writeQueues())
                .intValue(config.permission())
                .bool(config.ordered())
                .strings(config.attributes())
                .ints(queueNos);
    }

    public static TopicPut decode(RecordInput in) {
        TopicConfig config =
                new TopicConfig(in.string(), in.intValue(), in.intValue(), in.intValue(), in.bool(), in.strings());
        return new TopicPut(config, in.ints());
    }

    @Override
    public String toString() {
        return "TopicPut[config=" + config + ", queueNos=" + QueueNumbers.show(queueNos) + "]";
    }
}
