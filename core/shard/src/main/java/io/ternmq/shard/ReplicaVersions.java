package io.ternmq.shard;

import io.ternmq.log.EntryCommitter;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.Settings;
import java.nio.ByteBuffer;

/**
 * A committer that remembers that all replicas are upgraded, so that a new leader knows it even if a replica is down.
 * The fact is an ordinary setting, which older versions replicate.
 */
public final class ReplicaVersions implements EntryCommitter {
    private static final SettingKey KEY = new SettingKey(SettingKey.CLUSTER, "upgraded");

    /** The value names a feature level, so that a later format can store a higher one. */
    private static final String LEVEL = "2";

    private final EntryCommitter committer;
    private volatile boolean isStored;

    ReplicaVersions(EntryCommitter committer, Settings settings) {
        this.committer = committer;
        this.isStored = settings.get(KEY) != null;
    }

    /** Returns whether the shard with this catalog has stored that all its replicas are upgraded. */
    public static boolean areUpgraded(Catalog catalog) {
        return catalog.setting(KEY) != null;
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
        return isStored ? !committer.hasOlderReplica() : committer.areReplicasUpgraded();
    }

    /** Returns whether {@link #persist} has something to store. */
    boolean isChanged() {
        return areReplicasUpgraded() != isStored;
    }

    /** Shard thread only. */
    void persist(Decision decision) {
        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
            Settings settings = decision.state().settings();
            boolean isUpgraded = areReplicasUpgraded();
            (isUpgraded ? settings.decidePut(KEY, LEVEL) : settings.decideDelete(KEY)).ifPresent(decision::append);
            isStored = isUpgraded;
        }
    }
}
