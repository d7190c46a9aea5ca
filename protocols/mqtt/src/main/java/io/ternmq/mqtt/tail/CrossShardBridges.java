package io.ternmq.mqtt.tail;

import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.SettingKey;
import java.util.HashMap;
import java.util.Map;

/** The cross-shard bridges of all shared subscriptions, by group. Confined to the MQTT event loop. */
public final class CrossShardBridges {
    private static final String CHECKPOINT_PREFIX = "shared/";
    private static final int SWEEPS_PER_CLEANING = 60;

    private final MqttContext mqttContext;
    private final Map<String, CrossShardBridge> byGroup = new HashMap<>();
    private int sweeps;

    public CrossShardBridges(MqttContext mqttContext) {
        this.mqttContext = mqttContext;
    }

    /** Returns the group's bridge, which is a no-op if there is only one shard. */
    public CrossShardBridge of(SharedFilter shared) {
        return byGroup.computeIfAbsent(shared.group(), missing -> new CrossShardBridge(mqttContext, shared));
    }

    /** Returns the settings key of a group's checkpoint in a peer shard. */
    static String checkpointKey(int shard, String group) {
        return CHECKPOINT_PREFIX + shard + "/" + group;
    }

    /** Checkpoints the bridges and discards idle ones. Call once per second. */
    public void sweep() {
        byGroup.values().removeIf(CrossShardBridge::isIdle);
        byGroup.values().forEach(CrossShardBridge::sweep);
        sweeps++;
        if (sweeps % SWEEPS_PER_CLEANING == 0
                && !mqttContext.broker().localReplicas().isEmpty()) {
            removeCheckpointsOfDeletedGroups();
        }
    }

    private void removeCheckpointsOfDeletedGroups() {
        Catalog catalog = mqttContext.broker().catalog();
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        for (SettingKey key : catalog.settings().keySet()) {
            if (key.namespace().equals(SettingKey.MQTT) && key.key().startsWith(CHECKPOINT_PREFIX)) {
                String group = key.key().substring(key.key().indexOf('/', CHECKPOINT_PREFIX.length()) + 1);
                if (!byGroup.containsKey(group) && catalog.group(group) == null) {
                    AtomicBatch unused = atomicBatch.remove(key);
                }
            }
        }
        if (!atomicBatch.isEmpty()) {
            mqttContext.sending().store(mqttContext.internalClient(), atomicBatch, new BestEffortCallback<>());
        }
    }
}
