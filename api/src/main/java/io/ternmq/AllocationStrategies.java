package io.ternmq;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The built-in partition allocation strategies. They give the same results as their RocketMQ counterparts, so TernMQ
 * and RocketMQ clients can share a group.
 */
public final class AllocationStrategies {

    private static final int VIRTUAL_NODES = 10;

    private AllocationStrategies() {}

    /**
     * Assigns contiguous ranges of partitions, as evenly as possible.
     *
     * @return the strategy
     */
    public static AllocationStrategy average() {
        return (member, members, partitions) -> {
            int index = members.indexOf(member);
            if (index < 0) {
                return List.of();
            }
            int each = partitions.size() / members.size();
            int more = partitions.size() % members.size();
            int from = index * each + Math.min(index, more);
            return List.copyOf(partitions.subList(from, from + each + (index < more ? 1 : 0)));
        };
    }

    /**
     * Assigns partitions round-robin.
     *
     * @return the strategy
     */
    public static AllocationStrategy circular() {
        return (member, members, partitions) -> {
            int index = members.indexOf(member);
            return index < 0
                    ? List.of()
                    : IntStream.range(0, partitions.size())
                            .filter(i -> i % members.size() == index)
                            .mapToObj(partitions::get)
                            .toList();
        };
    }

    /**
     * Assigns partitions by consistent hashing, so that few move when a member joins or leaves.
     *
     * @return the strategy
     */
    public static AllocationStrategy consistentHash() {
        return (member, members, partitions) -> {
            TreeMap<Long, String> ring = new TreeMap<>();
            for (String each : members) {
                for (int i = 0; i < VIRTUAL_NODES; i++) {
                    ring.put(Md5.first32Bits(each + '-' + i), each);
                }
            }
            return partitions.stream()
                    .filter(partition -> member.equals(owner(ring, partition)))
                    .toList();
        };
    }

    /**
     * Assigns only partitions of brokers in the given machine rooms (data centres). A broker's room is the part of its
     * name before the {@code @}.
     *
     * @param rooms the rooms to consume from
     * @return the strategy
     */
    public static AllocationStrategy machineRoom(Collection<String> rooms) {
        List<String> kept = List.copyOf(rooms);
        return (member, members, partitions) -> {
            int index = members.indexOf(member);
            if (index < 0) {
                return List.of();
            }
            List<Partition> theirs = partitions.stream()
                    .filter(partition -> kept.contains(roomOf(partition)))
                    .toList();
            int each = theirs.size() / members.size();
            List<Partition> mine = new ArrayList<>(theirs.subList(index * each, (index + 1) * each));
            int more = each * members.size() + index; // the remainder goes to the first members, one each
            if (more < theirs.size()) {
                mine.add(theirs.get(more));
            }
            return mine;
        };
    }

    /**
     * Assigns each member partitions from its own machine room (data centre). The partitions of a room that has no
     * member are distributed among all members.
     *
     * @param roomOfMember maps a member to its room
     * @return the strategy
     */
    public static AllocationStrategy nearby(Function<String, String> roomOfMember) {
        AllocationStrategy average = average();
        return (member, members, partitions) -> {
            String room = roomOfMember.apply(member);
            List<String> neighbours = members.stream()
                    .filter(other -> room.equals(roomOfMember.apply(other)))
                    .toList();
            List<String> rooms = members.stream().map(roomOfMember).distinct().toList();
            TreeMap<String, List<Partition>> byRoom = new TreeMap<>();
            for (Partition partition : partitions) {
                byRoom.computeIfAbsent(roomOf(partition), name -> new ArrayList<>())
                        .add(partition);
            }
            List<Partition> near = byRoom.remove(room);
            List<Partition> mine =
                    new ArrayList<>(near == null ? List.of() : average.allocate(member, neighbours, near));
            byRoom.forEach((name, theirs) -> {
                if (!rooms.contains(name)) {
                    mine.addAll(average.allocate(member, members, theirs));
                }
            });
            return mine;
        };
    }

    /**
     * Assigns partitions from a static configuration.
     *
     * @param numbers the partition ids of each member
     * @return the strategy
     */
    public static AllocationStrategy configured(Map<String, List<Integer>> numbers) {
        Map<String, List<Integer>> kept = Map.copyOf(numbers);
        return (member, members, partitions) -> partitions.stream()
                .filter(partition -> kept.getOrDefault(member, List.of()).contains(partition.id()))
                .toList();
    }

    private static String owner(NavigableMap<Long, String> ring, Partition partition) {
        Map.Entry<Long, String> next = ring.ceilingEntry(Md5.first32Bits(hashedName(partition)));
        return next != null ? next.getValue() : ring.firstEntry().getValue();
    }

    /**
     * Returns the string to hash for a partition. RocketMQ's clients must hash the same string, so that all members
     * compute the same assignment.
     */
    private static String hashedName(Partition partition) {
        return "MessageQueue [topic=" + partition.topic() + ", brokerName=" + partition.broker() + ", queueId="
                + partition.id() + "]";
    }

    private static String roomOf(Partition partition) {
        int at = partition.broker().indexOf('@');
        return at < 0 ? "" : partition.broker().substring(0, at);
    }
}
