package io.ternmq.shard.command;

import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.shard.record.DeduplicationEntry;

/** The first message with an id, which another shard of the topic has stored. */
public record OtherShardOriginal(OtherBroker broker, DeduplicationEntry entry) {}
