package io.ternmq.broker.record;

/** A change to a topic's deduplication entries. */
public sealed interface FirstSendChange extends ControlRecord permits FirstSendNoted, FirstSendForgotten {
    String topic();
}
