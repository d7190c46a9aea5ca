package io.ternmq.shard.record;

/** A change to the state of timed messages. */
public sealed interface TimerRecord extends ControlRecord
        permits TimersAdded, TimersFired, TimersMoved, TimerCancelled, TimerHandMoved {}
