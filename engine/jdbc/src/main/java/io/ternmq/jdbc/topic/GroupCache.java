package io.ternmq.jdbc.topic;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the most recently loaded groups. It includes all groups with local members, because each heartbeat reloads
 * those. Paused groups are evicted last, because an uncached group is treated as not paused. Thread-safe; reads take no
 * lock.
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

    List<Group> all() {
        return List.copyOf(groups.values());
    }

    synchronized void put(Group group) {
        byAge.remove(group.name());
        if (byAge.size() >= countMax) {
            remove(byAge.values().stream()
                    .filter(each -> !each.attributes().containsKey(Group.PAUSED))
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
