package io.ternmq.shard.record;

/** A change to the shard's part of a Kafka producer's transaction. */
public sealed interface TransactionChange extends ControlRecord
        permits TransactionBegun, TransactionExtended, TransactionEnded {}
