package io.ternmq.shard.legacy;

import io.ternmq.log.append.EntryCommitter;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.Settings;
import io.ternmq.shard.state.ShardState;
import java.nio.ByteBuffer;

/**
 * Tells {@link FeatureLevel#EARLY} from the next level, which version 0.1 reaches without an operator. It is a committer
 * that remembers that all replicas are upgraded, so that a new leader knows it even if a replica is down. The fact is an
 * ordinary setting, which older versions replicate, and which finalizing removes.
 */
public final class ReplicaVersions implements EntryCommitter {
    private static final SettingKey KEY = new SettingKey(SettingKey.CLUSTER, "upgraded");

    private static final String LEVEL = "2";

    private final EntryCommitter committer;
    private final ShardState state;
    private volatile boolean isStored;

    public ReplicaVersions(EntryCommitter committer, ShardState state) {
        this.state = state;
        this.committer = committer;
        this.isStored = state.settings().get(KEY) != null;
    }

    /** Returns the stored level of the replicated shard with this catalog. */
    public static FeatureLevel levelOf(Catalog catalog) {
        boolean isUpgraded = catalog.setting(KEY) != null; // first, because it is removed after the level has risen
        FeatureLevel level = catalog.featureLevel();
        return isUpgraded || level.has(Feature.STORED_LEVEL) ? level : FeatureLevel.EARLY;
    }

    /** Returns the level of the formats that this leader may write. Thread-safe. */
    public FeatureLevel level() {
        return areReplicasUpgraded() ? state.featureLevel() : FeatureLevel.EARLY;
    }

    @Override
    public void commit(ByteBuffer entries) {
        committer.commit(entries);
    }

    @Override
    public void confirmLeadership() {
        committer.confirmLeadership();
    }

    @Override
    public boolean areReplicasUpgraded() {
        return state.featureLevel().has(Feature.STORED_LEVEL)
                || (isStored ? !committer.hasOlderReplica() : committer.areReplicasUpgraded());
    }

    /** Returns whether {@link #persist} has something to store. */
    public boolean isChanged() {
        return (level() == FeatureLevel.V0_1) != isStored;
    }

    /** Shard thread only. */
    public void persist(Decision decision) {
        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
            Settings settings = decision.state().settings();
            boolean isUpgraded = level() == FeatureLevel.V0_1;
            (isUpgraded ? settings.decidePut(KEY, LEVEL) : settings.decideDelete(KEY)).ifPresent(decision::append);
            isStored = isUpgraded;
        }
    }
}
