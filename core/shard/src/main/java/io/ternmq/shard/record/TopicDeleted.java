package io.ternmq.shard.record;

/**
 * Deletes a topic with its messages and consumer offsets. The queues are listed because replay may start from a state
 * that no longer has the topic but still has its index blocks.
 */
@SuppressWarnings("ArrayRecordComponent") // written once, read by apply; never compared
public record TopicDeleted(String topic, int[] queueNos) implements ControlRecord {
    static final int KIND = 2;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.string(topic).ints(queueNos);
    }

    public static TopicDeleted decode(RecordInput in) {
        return new TopicDeleted(in.string(), in.ints());
    }

    /** Shown in log dumps. */
    @Override
    public String toString() {
        return "TopicDeleted[topic=" + topic + ", queueNos=" + QueueNumbers.show(queueNos) + "]";
    }
}
