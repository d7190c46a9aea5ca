package io.ternmq.embedded;

import io.ternmq.InvalidRequestException;
import io.ternmq.broker.member.Pollers;
import io.ternmq.engine.GroupMember;
import io.ternmq.engine.MemberOptions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The members of each group in this process. Thread-safe. */
final class EmbeddedGroupMembers {

    /**
     * How long the admin interface lists a member. In effect there is no timeout: a member is listed until it leaves.
     */
    private static final long LISTED_MS = Long.MAX_VALUE / 2;

    private final Map<String, Map<EmbeddedMember, Runnable>> groups = new LinkedHashMap<>();
    private final Pollers listed;

    /** @param listed the registry from which the admin interface lists the members */
    EmbeddedGroupMembers(Pollers listed) {
        this.listed = listed;
    }

    /**
     * @throws InvalidRequestException if the member's filter for a topic differs from that of the group's other
     *     members
     */
    void add(String group, EmbeddedMember member, Runnable onMembershipChange) {
        List<Runnable> others;
        synchronized (this) {
            Map<EmbeddedMember, Runnable> members = groups.computeIfAbsent(group, name -> new LinkedHashMap<>());
            members.keySet().forEach(other -> member.options().requireSameFilters(other.options()));
            others = new ArrayList<>(members.values());
            members.put(member, onMembershipChange);
            Set<String> topics = member.options().topics().keySet();
            boolean isByOffset = member.options().mode() != MemberOptions.Mode.LEASED;
            listed.seen(
                    new Pollers.Poller(
                            group,
                            member.name(),
                            "this process",
                            "java",
                            topics,
                            isByOffset,
                            member.options().settings()),
                    LISTED_MS);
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
            listed.remove(group, member.name());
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
