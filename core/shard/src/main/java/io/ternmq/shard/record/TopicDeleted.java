package io.ternmq.shard.record;

/**
 * Deletes a topic with its messages and consumer offsets. The record lists the topic's queues so that replay can free
 * their index blocks, even if the topic is already gone from the restored state.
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

    @Override
    public String toString() {
        return "TopicDeleted[topic=" + topic + ", queueNos=" + QueueNumbers.show(queueNos) + "]";
    }
}
