package io.ternmq.node.admin.merge;

import io.ternmq.node.ShardHandle;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The changes of topics and groups that a series of admin calls has made in the metadata shard, without waiting for the
 * other shards. Those copy them meanwhile, so one wait at the end is short. Thread-safe.
 */
public final class DeferredChanges {
    /** Keeps a request to a shard small, and shorter than its timeout. */
    private static final int NAMES_PER_PUSH = 128;

    private final Set<String> names = new LinkedHashSet<>();
    private boolean hasDeletions;

    synchronized void add(String name) {
        names.add(name);
    }

    synchronized void addDeletion() {
        hasDeletions = true;
    }

    public synchronized boolean isEmpty() {
        return names.isEmpty() && !hasDeletions;
    }

    /**
     * Blocks until the shards have applied the changes.
     *
     * @throws io.ternmq.admin.AdminException see {@link MetadataPush#deletions}
     */
    public synchronized void push(MetadataPush push, List<ShardHandle> shards) {
        if (hasDeletions) {
            push.deletions();
        }
        List<String> all = List.copyOf(names);
        for (int from = 0; from < all.size(); from += NAMES_PER_PUSH) {
            push.definitions(
                    all.subList(from, Math.min(all.size(), from + NAMES_PER_PUSH)), ShardCalls.copying(shards));
        }
    }
}
