package io.ternmq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.coordinator.ClassicMember.Protocol;
import io.ternmq.coordinator.ClassicMember.Share;
import io.ternmq.coordinator.GroupRequest.AdmitCommit;
import io.ternmq.coordinator.GroupRequest.JoinClassic;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.RenewIncremental;
import io.ternmq.coordinator.GroupRequest.SyncClassic;
import io.ternmq.protocol.member.GroupState;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Eager, cooperative and incremental consumers in one group. */
class GroupConversionTest {
    private static final int TIMEOUT_MS = 10_000;

    private final TopicsFixture topics = new TopicsFixture().put("a", 6);
    private GroupMachine group = new ClassicGroup(GroupState.UNUSED, List.of(), 0);
    private int ids;
    private long nowMs;

    private enum Kind {
        EAGER,
        COOPERATIVE,
        INCREMENTAL
    }

    private enum Next {
        JOIN,
        WAIT,
        SYNC,
        REVOKE,
        HEARTBEAT
    }

    /** One run of a client. It takes partitions at once, and gives them up in a later step. */
    private final class Client {
        final Kind kind;
        final @Nullable String instanceId;
        final Set<Integer> owned = new HashSet<>();
        Set<Integer> told = Set.of();
        Map<String, Share> shares = Map.of();
        Next next = Next.JOIN;
        String id = "";
        int epoch;

        Client(Kind kind, @Nullable String instanceId) {
            this.kind = kind;
            this.instanceId = instanceId;
        }

        MemberRef ref() {
            return new MemberRef(id, instanceId);
        }

        void step() {
            try {
                if (next == Next.REVOKE) {
                    next = owned.retainAll(told) ? Next.JOIN : Next.HEARTBEAT;
                } else if (kind == Kind.INCREMENTAL) {
                    renew(epoch);
                } else if (next == Next.JOIN) {
                    join();
                } else if (next == Next.SYNC) {
                    next = Next.WAIT;
                    classic()
                            .sync(
                                    new SyncClassic("g", ref(), epoch, "consumer", "any", shares),
                                    orRejoin(synced -> take(numbers(synced.assignment()))),
                                    nowMs);
                } else if (next == Next.HEARTBEAT) {
                    classic().heartbeat(ref(), epoch, nowMs);
                }
            } catch (GroupException rejection) {
                assertThat(rejection.error())
                        .as("no running member is fenced")
                        .isEqualTo(GroupError.REBALANCE_IN_PROGRESS);
                next = Next.JOIN;
            }
            finishAssignment();
            group = GroupConversion.toClassicIfDue(group, nowMs);
        }

        void join() {
            if (kind == Kind.EAGER) {
                owned.clear();
            }
            next = Next.WAIT;
            classic()
                    .join(
                            joinRequest(ref(), subscription(owned)),
                            origin(),
                            orRejoin(joined -> {
                                id = joined.memberId();
                                epoch = joined.generation();
                                shares = assign(joined);
                                next = epoch < 0 ? Next.JOIN : Next.SYNC;
                            }),
                            nowMs);
            if (epoch < 0 && next == Next.JOIN) {
                join();
            }
        }

        <T> Consumer<GroupReply<T>> orRejoin(Consumer<T> success) {
            return reply -> {
                next = Next.JOIN;
                Optional.ofNullable(reply.value()).ifPresent(success);
            };
        }

        void renew(int withEpoch) {
            if (group instanceof ClassicGroup classic) {
                group = GroupConversion.toIncremental(classic, topics, nowMs);
                classic.abort(GroupException.rebalancing());
            }
            var request = new RenewIncremental(
                    "g",
                    ref(),
                    withEpoch,
                    TIMEOUT_MS,
                    null,
                    null,
                    List.of("a"),
                    null,
                    Map.of(topics.partitions("a").get(0).topicId(), owned));
            List<GroupReply<RenewedMember>> replies = new ArrayList<>();
            String _ = ((IncrementalGroup) group).heartbeat(request, List.of(), origin(), replies::add, nowMs);
            finishAssignment();
            RenewedMember renewed = Objects.requireNonNull(replies.get(0).value());
            id = renewed.memberId();
            epoch = renewed.epoch();
            take(Stream.ofNullable(renewed.assignment())
                    .flatMap(Set::stream)
                    .map(AssignedPartition::number)
                    .collect(Collectors.toSet()));
        }

        void take(Set<Integer> partitions) {
            told = partitions;
            owned.addAll(partitions);
            next = Next.REVOKE;
        }

        void stop() {
            if (instanceId == null) {
                var _ = group.leave(List.of(ref()), nowMs);
            } else if (kind == Kind.INCREMENTAL && epoch > 0) {
                renew(-2);
            }
        }
    }

    private void finishAssignment() {
        if (group instanceof IncrementalGroup incremental && incremental.isAssignmentDue()) {
            incremental.assign(
                    Objects.requireNonNull(incremental.dueAssignment()).compute());
            incremental.resumeWaiters(GroupLimits.MEMBERS_MAX, nowMs);
        }
    }

    private ClassicRequests classic() {
        finishAssignment();
        return group instanceof IncrementalGroup incremental ? new ClassicAdapter(incremental) : (ClassicGroup) group;
    }

    private MemberOrigin origin() {
        return new MemberOrigin("client", "host:1", "m" + ids++);
    }

    private static JoinClassic joinRequest(MemberRef who, byte[] subscription) {
        return new JoinClassic(
                "g",
                who,
                TIMEOUT_MS,
                TIMEOUT_MS,
                "consumer",
                List.of(new Protocol("any", subscription)),
                List.of("a"),
                true,
                true);
    }

    /** A cooperative assignor: it withholds a partition that another member still owns. */
    private Map<String, Share> assign(JoinedGeneration joined) {
        Map<String, Set<AssignedPartition>> byMember = new HashMap<>();
        for (int i = 0; i < topics.partitions("a").size() && !joined.members().isEmpty(); i++) {
            AssignedPartition partition = topics.partitions("a").get(i);
            List<String> sorted = joined.members().stream()
                    .map(JoinedGeneration.Subscriber::id)
                    .sorted()
                    .toList();
            String id = sorted.get(i % sorted.size());
            if (group.members().stream()
                    .filter(other -> !other.identity().id().equals(id))
                    .noneMatch(other -> ConsumerFormat.owned((ClassicMember) other)
                            .getOrDefault("a", List.of())
                            .contains(partition.number()))) {
                byMember.computeIfAbsent(id, absent -> new HashSet<>()).add(partition);
            }
        }
        Map<String, Share> shares = new HashMap<>();
        byMember.forEach((id, own) -> shares.put(
                id,
                new Share(
                        ConsumerFormat.assignment(own),
                        Map.of("a", own.stream().map(AssignedPartition::number).toList()))));
        return shares;
    }

    private byte[] subscription(Set<Integer> owned) {
        ByteBuffer out = ByteBuffer.allocate(64);
        out.putShort((short) 1).putInt(1).putShort((short) 1).put((byte) 'a').putInt(-1);
        out.putInt(1).putShort((short) 1).put((byte) 'a').putInt(owned.size());
        owned.forEach(out::putInt);
        out.putInt(ids); // differs for each join, as the generation in a real subscription does
        return out.array();
    }

    private static Set<Integer> numbers(byte[] assignment) {
        int headerBytes = 13;
        return IntStream.iterate(headerBytes, at -> at < assignment.length - Integer.BYTES, at -> at + Integer.BYTES)
                .mapToObj(at -> ByteBuffer.wrap(assignment).getInt(at))
                .collect(Collectors.toSet());
    }

    private void failOver() {
        if (group instanceof IncrementalGroup) {
            List<IncrementalMember> stored = group.members().stream()
                    .map(member -> (IncrementalMember)
                            MemberRows.decode(GroupState.Type.INCREMENTAL, MemberRows.encode(member)))
                    .toList();
            group = new IncrementalGroup(group.state(), stored, topics, nowMs);
        }
    }

    private static void settle(List<Client> clients) {
        IntStream.range(0, 40).forEach(round -> clients.forEach(Client::step));
    }

    @Property(tries = 200, seed = "1")
    void noPartitionIsOwnedTwiceWhileMembersRestartWithOtherProtocols(@ForAll long seed) {
        var random = new Random(seed);
        group = new ClassicGroup(GroupState.UNUSED, List.of(), 0);
        List<Client> clients = new ArrayList<>(List.of(
                new Client(Kind.COOPERATIVE, null), new Client(Kind.EAGER, null), new Client(Kind.EAGER, "static")));
        for (int step = 0; step < 300; step++) {
            int index = random.nextInt(clients.size());
            Client client = clients.get(index);
            switch (random.nextInt(20)) {
                case 0 -> {
                    client.stop();
                    clients.set(index, new Client(Kind.values()[random.nextInt(3)], client.instanceId));
                }
                case 1 -> failOver();
                default -> client.step();
            }
            assertThat(clients.stream().flatMap(each -> each.owned.stream())).doesNotHaveDuplicates();
        }
        settle(clients);

        assertThat(group.state().phase()).isEqualTo(GroupState.Phase.STABLE);
        assertThat(group instanceof IncrementalGroup)
                .isEqualTo(clients.stream().anyMatch(each -> each.kind == Kind.INCREMENTAL));
        assertThat(clients.stream().flatMap(each -> each.owned.stream())).doesNotHaveDuplicates();
        if (group instanceof IncrementalGroup) {
            assertThat(clients).allMatch(each -> each.owned.size() == 2);
        }
    }

    @Test
    void aClassicMemberThatDoesNotJoinAgainIsRemovedDespiteItsHeartbeats() {
        var stuck = new Client(Kind.EAGER, null);
        var waiting = new Client(Kind.INCREMENTAL, null);
        settle(List.of(stuck));
        settle(List.of(waiting));
        for (; nowMs < TIMEOUT_MS; nowMs += 1_000) {
            assertThatThrownBy(() -> classic().heartbeat(stuck.ref(), stuck.epoch, nowMs))
                    .hasMessageContaining("rebalancing");
        }
        group.checkCommit(new AdmitCommit("g", stuck.ref(), stuck.epoch, Map.of()), nowMs);
        assertThat(waiting.owned).isEmpty();

        group.expire(nowMs);
        settle(List.of(waiting));

        assertThat(waiting.owned).hasSize(6);
    }

    @Test
    void aTruncatedSubscriptionAddsNoMember() {
        new Client(Kind.INCREMENTAL, null).step();

        assertThatThrownBy(() ->
                        classic().join(joinRequest(new MemberRef("", null), new byte[3]), origin(), reply -> {}, 0))
                .hasMessageContaining("subscription: 3 bytes");
        assertThat(group.size()).isOne();
    }

    @Test
    void anAssignmentWithUserDataPreventsTheConversion() {
        var client = new Client(Kind.EAGER, null);
        client.step();
        client.shares = Map.of(client.id, new Share(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 7}, Map.of()));
        client.step();

        assertThatThrownBy(() -> GroupConversion.toIncremental((ClassicGroup) group, topics, 0))
                .hasMessageContaining("without user data");
    }
}
