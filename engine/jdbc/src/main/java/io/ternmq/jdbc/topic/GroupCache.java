package io.ternmq.jdbc.topic;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The groups that were loaded last, which includes those with members here, since each heartbeat reloads them. Paused
 * groups are evicted last, because a group that is not cached may consume. Thread-safe; reads take no lock.
 */
final class GroupCache {

    private final int countMax;
    private final Map<String, Group> groups = new ConcurrentHashMap<>();

    /** The same groups, the least recently loaded first; guarded by {@code this}. */
    private final Map<String, Group> byAge = new LinkedHashMap<>();

    GroupCache(int countMax) {
        this.countMax = countMax;
    }

    @Nullable
    Group get(String name) {
        return groups.get(name);
    }

    synchronized void put(Group group) {
        byAge.remove(group.name());
        if (byAge.size() >= countMax) {
            remove(byAge.values().stream()
                    .filter(each -> !each.isPaused())
                    .findFirst()
                    .orElse(byAge.values().iterator().next())
                    .name());
        }
        byAge.put(group.name(), group);
        groups.put(group.name(), group);
    }

    synchronized void remove(String name) {
        byAge.remove(name);
        groups.remove(name);
    }
}
