package io.ternmq.mqtt.follow;

import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.topic.SharedFilter;
import java.util.HashMap;
import java.util.Map;

/** The cross-shard bridges of all shared subscriptions, by group. Confined to the MQTT event loop. */
public final class SharedFeeds {
    private static final String ROW = "shared/";
    private static final int SWEEPS_PER_CLEANING = 60;

    private final Access access;
    private final Map<String, SharedFeed> byGroup = new HashMap<>();
    private int sweeps;

    public SharedFeeds(Access access) {
        this.access = access;
    }

    /** Returns the group's bridge, which is a no-op if there is only one shard. */
    public SharedFeed of(SharedFilter shared) {
        return byGroup.computeIfAbsent(shared.group(), missing -> new SharedFeed(access, shared));
    }

    /** Returns the settings key of a group's checkpoint in a peer shard. */
    static String row(int shard, String group) {
        return ROW + shard + "/" + group;
    }

    /** Checkpoints the bridges and discards idle ones. Call once per second. */
    public void sweep() {
        byGroup.values().removeIf(SharedFeed::isOver);
        byGroup.values().forEach(SharedFeed::sweep);
        sweeps++;
        if (sweeps % SWEEPS_PER_CLEANING == 0 && !access.broker().copies().isEmpty()) {
            forgetDeletedGroups();
        }
    }

    private void forgetDeletedGroups() {
        Catalog catalog = access.broker().catalog();
        Bundle bundle = access.sending().bundle();
        for (SettingKey key : catalog.settings().keySet()) {
            if (key.namespace().equals(SettingKey.MQTT) && key.key().startsWith(ROW)) {
                String group = key.key().substring(key.key().indexOf('/', ROW.length()) + 1);
                if (!byGroup.containsKey(group) && catalog.group(group) == null) {
                    Bundle unused = bundle.remove(key);
                }
            }
        }
        if (!bundle.isEmpty()) {
            access.sending().store(access.own(), bundle, new Unheard<>());
        }
    }
}
