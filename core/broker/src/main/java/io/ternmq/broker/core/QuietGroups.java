package io.ternmq.broker.core;

import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.ParkedLeaseState;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices the use of groups between two checks, even by consumers that are no members. Unlike {@link GroupUse}, it stores
 * nothing, so it works on a full shard, and a new leader takes every group for used.
 */
public final class QuietGroups {
    private final Broker broker;
    private final Set<String> quiet = ConcurrentHashMap.newKeySet();

    QuietGroups(Broker broker) {
        this.broker = broker;
    }

    /** Thread-safe. */
    void onUse(String group) {
        quiet.remove(group);
    }

    /** Returns the groups that nobody has used in this shard since the previous call. Shard thread only. */
    public Set<String> check(Decision decision, Collection<String> groups) {
        quiet.removeIf(group -> decision.state().groups().get(group) == null);
        Set<String> leasing = leasing(decision, new HashSet<>(groups));
        Set<String> unused = new HashSet<>();
        for (String group : groups) {
            if (leasing.contains(group) || hasMembers(decision, group)) {
                onUse(group);
            } else if (decision.state().groups().get(group) == null || !quiet.add(group)) {
                unused.add(group);
            }
        }
        return unused;
    }

    /** Returns whether a group that {@link #check} has returned is still unused. Shard thread only. */
    public boolean isQuiet(Decision decision, String group) {
        return !hasMembers(decision, group)
                && (quiet.contains(group) || decision.state().groups().get(group) == null);
    }

    private boolean hasMembers(Decision decision, String group) {
        // The catalog shows a Kafka member only once its join is committed.
        return new GroupUse(broker).hasMembers(group)
                || !decision.state().table().ids(StateKind.GROUP_MEMBER, group).isEmpty();
    }

    /** A consumer over HTTP makes no request while it handles a message. */
    private static Set<String> leasing(Decision decision, Set<String> groups) {
        Set<String> leasing = new HashSet<>();
        decision.state().leases().forEach(queue -> {
            if (groups.contains(queue.group())
                    && ParkedLeaseState.of(queue).open().stream()
                            .anyMatch(
                                    message -> message.isHeld() && Math.abs(message.visibleMs()) > decision.nowMs())) {
                leasing.add(queue.group());
            }
        });
        return leasing;
    }
}
