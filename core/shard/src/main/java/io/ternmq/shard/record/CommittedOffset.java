package io.ternmq.shard.record;

/** The next offset that a group will consume from a queue. */
public record CommittedOffset(String group, String topic, int queueId, long offset) {}
