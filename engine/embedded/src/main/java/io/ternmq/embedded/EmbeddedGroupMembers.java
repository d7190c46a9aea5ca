package io.ternmq.embedded;

import io.ternmq.InvalidRequestException;
import io.ternmq.engine.GroupMember;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The members of each group in this process. Thread-safe. */
final class EmbeddedGroupMembers {

    private final Map<String, Map<EmbeddedMember, Runnable>> groups = new LinkedHashMap<>();

    /**
     * @throws InvalidRequestException if the member's filter for a topic differs from that of the group's other
     *     members
     */
    void add(String group, EmbeddedMember member, Runnable onMembershipChange) {
        List<Runnable> others;
        synchronized (this) {
            Map<EmbeddedMember, Runnable> members = groups.computeIfAbsent(group, name -> new LinkedHashMap<>());
            members.keySet().forEach(member::requireSameFilters);
            others = new ArrayList<>(members.values());
            members.put(member, onMembershipChange);
        }
        others.forEach(Runnable::run);
    }

    void remove(String group, EmbeddedMember member) {
        List<Runnable> others;
        synchronized (this) {
            Map<EmbeddedMember, Runnable> members = groups.getOrDefault(group, Map.of());
            if (!members.containsKey(member)) {
                return;
            }
            members.remove(member);
            others = new ArrayList<>(members.values());
            if (members.isEmpty()) {
                groups.remove(group);
            }
        }
        others.forEach(Runnable::run);
    }

    synchronized List<String> of(String group) {
        return groups.getOrDefault(group, Map.of()).keySet().stream()
                .map(GroupMember::name)
                .sorted()
                .toList();
    }
}
