package io.ternmq.protocol.receive;

/** Identifies a queue as consumed by one group. */
public record QueueRef(String group, String topic, int queueId) {}
