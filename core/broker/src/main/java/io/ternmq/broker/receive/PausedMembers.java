package io.ternmq.broker.receive;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.CoordinatedMember;
import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.broker.request.Client;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes the fetches of paused groups' Kafka consumers. A fetch names no group, so it counts as a member's if host,
 * client id and partition match, and its user may receive in the group. Another consumer can match too. If that one
 * is a member of a running group, the coordinator takes the paused member's partitions away when it safely can.
 * Thread-safe.
 */
public final class PausedMembers {
    private final Broker broker;
    private volatile Index index = new Index(-1, List.of(), -1, Map.of());

    private record Origin(String host, String clientId) {
        static Origin of(String address, String clientId) {
            return new Origin(CoordinatedMember.hostOf(address), clientId);
        }
    }

    private record Assignment(GroupConfig group, Map<String, Set<Integer>> partitions) {}

    /** The paused groups as of a version of the shard's catalog, and their members as of one of the metadata shard's. */
    private record Index(
            long groupsVersion,
            List<GroupConfig> groups,
            long membersVersion,
            Map<Origin, List<Assignment>> assignments) {}

    PausedMembers(Broker broker) {
        this.broker = broker;
    }

    /** Returns whether the client seems to consume this queue for a paused group. */
    public boolean includes(Client client, String topic, int queueId) {
        Map<Origin, List<Assignment>> all = current().assignments;
        List<Assignment> own =
                all.isEmpty() ? null : all.get(Origin.of(client.address().toString(), client.id()));
        if (own == null) {
            return false;
        }
        int partition = broker.partitionMap(topic).partition(broker.shardNumber(), queueId);
        return own.stream()
                .anyMatch(each -> each.partitions.getOrDefault(topic, Set.of()).contains(partition)
                        && each.group.isPaused(broker.timeMs())
                        && client.principal().mayReceive(each.group.name()));
    }

    private Index current() {
        Index known = index;
        long groupsVersion = broker.catalog().version();
        boolean areGroupsKnown = groupsVersion == known.groupsVersion;
        if (areGroupsKnown && known.groups.isEmpty()) {
            return known;
        }
        CoordinatedMembers members = broker.coordinatedMembers();
        long membersVersion = members.metadata().settingsVersion();
        if (areGroupsKnown && membersVersion == known.membersVersion) {
            return known;
        }
        long nowMs = broker.timeMs();
        List<GroupConfig> paused = (areGroupsKnown
                        ? known.groups
                        : broker.catalog().groups())
                .stream().filter(group -> group.isPaused(nowMs)).toList();
        var fresh = new Index(groupsVersion, paused, membersVersion, assignments(paused, members));
        index = fresh;
        return fresh;
    }

    private static Map<Origin, List<Assignment>> assignments(List<GroupConfig> groups, CoordinatedMembers members) {
        Map<Origin, List<Assignment>> all = new HashMap<>();
        for (GroupConfig group : groups) {
            for (CoordinatedMember member : members.of(group.name())) {
                Map<String, Set<Integer>> partitions = new HashMap<>();
                member.partitions().forEach((topic, numbers) -> partitions.put(topic, Set.copyOf(numbers)));
                all.computeIfAbsent(Origin.of(member.address(), member.clientId()), absent -> new ArrayList<>())
                        .add(new Assignment(group, partitions));
            }
        }
        return all;
    }
}
