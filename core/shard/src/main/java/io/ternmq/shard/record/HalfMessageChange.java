package io.ternmq.shard.record;

/** A change to the set of pending half messages. */
public sealed interface HalfMessageChange extends ControlRecord
        permits HalfPrepared, HalfChecked, HalfCarried, HalfDecided {}
