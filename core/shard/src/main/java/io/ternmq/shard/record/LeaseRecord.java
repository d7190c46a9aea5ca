package io.ternmq.shard.record;

/** A change to a group's lease state. */
public sealed interface LeaseRecord extends ControlRecord
        permits LeasesNoted, LeasesChanged, HandOutMarked, LeasesForgotten {
    String group();
}
