package io.ternmq.coordinator;

import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.broker.member.StoredMember;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.command.Decision;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A group's state machine, and the rows that hold its state in the metadata shard. Shard thread only. */
final class StoredGroup {
    /** The heap estimate of a member's objects, apart from what its row holds. */
    private static final int MEMBER_BYTES = 512;

    // The heap estimates for each byte of a row. An incremental group has objects for each partition.
    private static final int CLASSIC_BYTES_PER_BYTE = 2;
    private static final int INCREMENTAL_BYTES_PER_BYTE = 11;

    private final String name;
    private final AssignableTopics topics;
    private final Charge memory;
    private final long initialDelayMs;

    /** The members as they were last stored, by id. */
    private Map<String, MemberState> stored = new HashMap<>();

    private GroupState storedState;
    private @Nullable GroupState groupRow;
    private long rowBytes;
    private GroupMachine machine;
    private boolean exists;
    private boolean withholds;
    private boolean isRequested;
    private boolean hasUnstoredTargets;

    StoredGroup(String name, Decision decision, AssignableTopics topics, Charge memory, long initialDelayMs) {
        this.topics = topics;
        StateTable table = decision.state().table();
        this.name = name;
        this.memory = memory;
        this.initialDelayMs = initialDelayMs;
        this.groupRow = table.get(CoordinatedMembers.GROUP_STATE.key(name));
        this.storedState = Objects.requireNonNullElse(groupRow, GroupState.UNUSED);
        for (StateKey<StoredMember> key : table.keys(CoordinatedMembers.MEMBERS, name)) {
            MemberState member = MemberRows.decode(storedState.type(), Objects.requireNonNull(table.get(key)));
            stored.put(member.identity().id(), member);
            rowBytes += RowChanges.valueBytes(table, key);
        }
        this.machine = storedState.type() == GroupState.Type.CLASSIC
                ? new ClassicGroup(storedState, members(ClassicMember.class), decision.nowMs())
                : new IncrementalGroup(storedState, members(IncrementalMember.class), topics, decision.nowMs());
        memory.resize(heapBytes());
    }

    private long heapBytes() {
        return (machine instanceof ClassicGroup ? CLASSIC_BYTES_PER_BYTE : INCREMENTAL_BYTES_PER_BYTE) * rowBytes
                + (long) MEMBER_BYTES * machine.size();
    }

    private <M extends MemberState> List<M> members(Class<M> type) {
        return new TreeMap<>(stored).values().stream().map(type::cast).toList();
    }

    /** Returns false if the group was deleted since it was last stored. */
    boolean refresh(Decision decision) {
        exists = decision.state().groups().get(name) != null;
        return Objects.equals(groupRow, decision.state().table().get(CoordinatedMembers.GROUP_STATE.key(name)));
    }

    void setWithholding(boolean newWithholds, long nowMs) {
        withholds = newWithholds;
        machine.setWithholding(withholds, nowMs);
    }

    /** Notes that a client which is no member commits or tries to join. */
    void markUsed() {
        isRequested = true;
    }

    /** Returns whether the group has had members or such a client since it was last stored. */
    boolean isUsed() {
        return isRequested || !stored.isEmpty();
    }

    GroupMachine machine() {
        return machine;
    }

    void requireExists() {
        if (!exists) {
            throw new GroupException(
                    GroupError.GROUP_ID_NOT_FOUND,
                    RejectedException.unknownGroup(name).detail());
        }
    }

    /** Returns the group for a client that joins it with the classic protocol. */
    ClassicRequests classic(long nowMs) {
        requireCreated();
        if (machine instanceof IncrementalGroup && machine.size() == 0) {
            machine = new ClassicGroup(machine.state(), List.of(), nowMs);
            machine.setWithholding(withholds, nowMs);
        }
        if (machine instanceof ClassicGroup classic) {
            classic.setInitialDelay(initialDelayMs);
        }
        return classicRequests();
    }

    /**
     * Runs a join with the incremental protocol, and returns the member's id. A classic group is converted only if the
     * join is accepted.
     */
    String joinIncremental(Function<IncrementalGroup, String> join, long nowMs) {
        requireCreated();
        if (!(machine instanceof ClassicGroup classic)) {
            return join.apply((IncrementalGroup) machine);
        }
        IncrementalGroup converted;
        try {
            converted = GroupConversion.toIncremental(classic, topics, nowMs);
        } catch (GroupException obstacle) {
            throw new GroupException(
                    GroupError.GROUP_ID_NOT_FOUND,
                    "the group '" + name + "' has members with group.protocol="
                            + machine.state().type().label() + "; stop them first: " + obstacle.getMessage());
        }
        converted.setWithholding(withholds, nowMs);
        String memberId = join.apply(converted);
        classic.abort(GroupException.rebalancing());
        machine = converted;
        return memberId;
    }

    /** Returns the group for a client that claims to be a member with the incremental protocol. */
    IncrementalGroup incrementalOf(String memberId) {
        if (machine instanceof IncrementalGroup incremental) {
            return incremental;
        }
        throw GroupException.unknownMember(memberId);
    }

    /** Returns the group for a client that claims to be a member with the classic protocol. */
    ClassicRequests classicRequests() {
        return machine instanceof IncrementalGroup incremental
                ? new ClassicAdapter(incremental)
                : (ClassicGroup) machine;
    }

    /** The group was admitted, so its creation has met a limit or an unfinished deletion. */
    private void requireCreated() {
        markUsed();
        if (!exists) {
            throw new GroupException(
                    GroupError.COORDINATOR_NOT_AVAILABLE, "the group '" + name + "' cannot be created now");
        }
    }

    /** Returns whether requests are ready for their responses, or targets have yet to be stored. */
    boolean isHandingOut() {
        return hasUnstoredTargets || (machine instanceof IncrementalGroup group && group.hasReadyWaiters());
    }

    /**
     * Appends the rows that have changed, and returns the topics of their members. If this throws, the instance must be discarded.
     *
     * @param targetsMax how many members to store that have nothing new but their target. The others can wait, because
     *     a new leader computes the targets again, and only ownership keeps a partition from having two consumers.
     */
    Set<String> store(Decision decision, int targetsMax) {
        Set<String> topics = new HashSet<>();
        int targetCount = 0;
        machine = GroupConversion.toClassicIfDue(machine, decision.nowMs());
        var rows = new RowChanges(decision);
        Map<String, MemberState> current = new HashMap<>();
        for (MemberState member : machine.members()) {
            String id = member.identity().id();
            MemberState before = stored.get(id);
            boolean isChanged = !member.equals(before);
            if (isChanged && before != null && differsOnlyInTarget(member, before) && ++targetCount > targetsMax) {
                current.put(id, before);
                continue;
            }
            current.put(id, member);
            if (isChanged) {
                topics.addAll(member.partitions().keySet());
                rowBytes += rows.put(CoordinatedMembers.MEMBERS.key(name, id), MemberRows.encode(member));
            }
        }
        for (String id : stored.keySet()) {
            rowBytes -= current.containsKey(id) ? 0 : rows.delete(CoordinatedMembers.MEMBERS.key(name, id));
        }
        GroupState state = machine.state();
        if (!state.equals(storedState)) {
            groupRow = state;
            var _ = rows.put(CoordinatedMembers.GROUP_STATE.key(name), groupRow);
        }
        if (rowBytes > GroupLimits.STORED_BYTES_MAX) {
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "state of the group: " + rowBytes + " bytes (expected: at most " + GroupLimits.STORED_BYTES_MAX
                            + ")");
        }
        long bytes = heapBytes();
        if (bytes > memory.bytes()) {
            decision.requireHeadroom(MemoryUse.SUBSCRIPTIONS, bytes - memory.bytes());
        }
        rows.append(current.size() <= stored.size());
        memory.resize(bytes);
        stored = current;
        hasUnstoredTargets = targetCount > targetsMax;
        isRequested = false;
        storedState = state;
        return topics;
    }

    private static boolean differsOnlyInTarget(MemberState member, MemberState before) {
        return member instanceof IncrementalMember now
                && before instanceof IncrementalMember earlier
                && now.withTarget(earlier.target()).equals(earlier);
    }

    /** Fails the requests that wait, and releases the memory. */
    void discard(String reason) {
        machine.abort(new GroupException(GroupError.COORDINATOR_NOT_AVAILABLE, reason));
        memory.resize(0);
    }
}
