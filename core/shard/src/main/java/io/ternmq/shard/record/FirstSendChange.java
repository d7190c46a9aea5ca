package io.ternmq.shard.record;

/** A change to a topic's deduplication entries. */
public sealed interface FirstSendChange extends ControlRecord permits FirstSendNoted, FirstSendForgotten {
    String topic();
}
