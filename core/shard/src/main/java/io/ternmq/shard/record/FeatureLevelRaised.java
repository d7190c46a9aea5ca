package io.ternmq.shard.record;

import io.ternmq.protocol.upgrade.FeatureLevel;

/** Later records may use the formats of this level. Versions without the level cannot read past this record. */
public record FeatureLevelRaised(FeatureLevel level) implements ControlRecord {
    static final int KIND = 33;

    @Override
    public int kind() {
        return KIND;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(level.number());
    }

    public static FeatureLevelRaised decode(RecordInput in) {
        return new FeatureLevelRaised(FeatureLevel.of(in.intValue()));
    }
}
