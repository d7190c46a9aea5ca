package io.ternmq.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.coordinator.GroupRequest.AdmitCommit;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.RenewIncremental;
import io.ternmq.protocol.member.GroupState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

class IncrementalGroupTest {
    private static final int REBALANCE_TIMEOUT_MS = 10_000;

    private TopicsFixture topics = new TopicsFixture().put("a", 4);
    private IncrementalGroup group = new IncrementalGroup(GroupState.UNUSED, List.of(), topics, 0);
    private long nowMs;
    private int ids;
    private int acceptedCount;
    private int responseCount;

    /** The assignment that another thread would be computing. */
    private @Nullable AssignmentTask running;

    /** A client as KIP-848 describes it. */
    private final class Member {
        final @Nullable String instanceId;
        String id = "m" + ids++;
        List<String> subscription = List.of("a");

        @Nullable
        String assignor;

        int requestCount;
        int epoch;
        Set<AssignedPartition> owned = Set.of();
        Set<AssignedPartition> told = Set.of();

        Member(@Nullable String instanceId) {
            this.instanceId = instanceId;
        }

        /** Sends a heartbeat, and returns its response once all assignments are computed. */
        RenewedMember send(int withEpoch) {
            List<GroupReply<RenewedMember>> replies = new ArrayList<>();
            send(withEpoch, replies::add);
            finishAssignments();
            assertThat(replies).hasSize(1);
            return Objects.requireNonNull(replies.get(0).value());
        }

        void send(int withEpoch, Consumer<GroupReply<RenewedMember>> reply) {
            Map<String, Set<Integer>> reported = owned.stream()
                    .collect(Collectors.groupingBy(
                            AssignedPartition::topicId,
                            Collectors.mapping(AssignedPartition::number, Collectors.toSet())));
            var request = new RenewIncremental(
                    "g",
                    new MemberRef(id, instanceId),
                    withEpoch,
                    REBALANCE_TIMEOUT_MS,
                    null,
                    assignor,
                    subscription,
                    null,
                    reported);
            var _ = group.heartbeat(request, List.of(), new MemberOrigin("client", "host:1", "unused"), reply, nowMs);
        }

        /** It takes new partitions at once, and gives up the old ones only in {@link #revoke}. */
        void heartbeat(boolean isResponseLost) {
            startHeartbeat(isResponseLost);
            finishAssignments();
        }

        /** The member gives up a heartbeat that still waits, and ignores the response to it. */
        void startHeartbeat(boolean isResponseLost) {
            int number = ++requestCount;
            try {
                send(epoch, reply -> {
                    responseCount++;
                    RenewedMember response = reply.value();
                    if (response != null && !isResponseLost && number == requestCount) {
                        assertThat(response.epoch()).isPositive().isGreaterThanOrEqualTo(epoch);
                        epoch = response.epoch();
                        told = Objects.requireNonNull(response.assignment());
                        owned = Stream.concat(owned.stream(), told.stream()).collect(Collectors.toSet());
                    }
                });
                acceptedCount++;
            } catch (GroupException fenced) {
                assertThat(fenced.error())
                        .isIn(
                                GroupError.UNKNOWN_MEMBER_ID,
                                GroupError.FENCED_MEMBER_EPOCH,
                                GroupError.UNRELEASED_INSTANCE_ID);
                forget();
            }
        }

        void revoke() {
            owned = told;
        }

        void forget() {
            requestCount++;
            epoch = 0;
            owned = Set.of();
            told = Set.of();
        }

        void restart(boolean isClean) {
            forget();
            if (isClean && isKnown()) {
                var _ = send(instanceId == null ? -1 : -2);
            }
            id = "m" + ids++;
        }

        boolean isKnown() {
            return group.members().stream()
                    .anyMatch(member -> member.identity().id().equals(id));
        }
    }

    private void stepAssignment() {
        if (running != null) {
            group.assign(running.compute());
        }
        group.resumeWaiters(1, nowMs);
        running = group.dueAssignment();
    }

    private void finishAssignments() {
        do {
            stepAssignment();
        } while (running != null || group.hasReadyWaiters());
    }

    private void settle(List<Member> members) {
        for (int round = 0; round < 4; round++) {
            for (Member member : members) {
                member.heartbeat(false);
                member.revoke();
            }
        }
    }

    private void failOver() {
        GroupState state =
                CoordinatedMembers.GROUP_STATE.encode(group.state()).decode(CoordinatedMembers.GROUP_STATE.key("g"));
        List<IncrementalMember> stored = group.members().stream()
                .map(member -> (IncrementalMember) MemberRows.decode(state.type(), MemberRows.encode(member)))
                .toList();
        assertThat(stored).isEqualTo(group.members());
        group.abort(GroupException.rebalancing());
        running = null;
        group = new IncrementalGroup(state, stored, topics, nowMs);
    }

    private static void assertFails(GroupError error, Runnable request) {
        assertThatThrownBy(request::run)
                .isInstanceOfSatisfying(
                        GroupException.class,
                        rejection -> assertThat(rejection.error()).isEqualTo(error));
    }

    @Property(tries = 200, seed = "1")
    void noPartitionIsOwnedTwiceAndTheGroupConverges(@ForAll long seed) {
        var random = new Random(seed);
        topics = new TopicsFixture().put("a", 4);
        group = new IncrementalGroup(GroupState.UNUSED, List.of(), topics, nowMs);
        List<Member> members = IntStream.range(0, 5)
                .mapToObj(i -> new Member(i < 2 ? "static" + i : null))
                .toList();
        for (int step = 0; step < 200; step++) {
            int epoch = group.state().epoch();
            randomStep(members.get(random.nextInt(members.size())), random);
            assertThat(group.state().epoch()).isGreaterThanOrEqualTo(epoch);
            // A member that has expired still believes in its partitions, but its commits are fenced.
            assertThat(members.stream().filter(Member::isKnown).flatMap(member -> member.owned.stream()))
                    .doesNotHaveDuplicates();
        }
        for (int seconds = 0; seconds < 60; seconds += 5) {
            settle(members);
            nowMs += 5_000;
            group.expire(nowMs);
        }
        assertThat(group.state().phase()).isEqualTo(GroupState.Phase.STABLE);
        assertThat(group.size()).isEqualTo(members.size());
        assertThat(responseCount).isEqualTo(acceptedCount);
        assertThat(members.stream().flatMap(member -> member.owned.stream()))
                .containsExactlyInAnyOrderElementsOf(members.stream()
                        .flatMap(member -> member.subscription.stream())
                        .distinct()
                        .flatMap(name -> topics.partitions(name).stream())
                        .toList());
    }

    private void randomStep(Member member, Random random) {
        switch (random.nextInt(30)) {
            case 0 -> member.restart(random.nextBoolean());
            case 1 -> member.subscription = TopicsFixture.someNames(random);
            case 2 -> topics.put(TopicsFixture.NAMES.get(random.nextInt(3)), random.nextInt(8));
            case 3 -> failOver();
            case 4 -> member.assignor = random.nextBoolean() ? "range" : "uniform";
            case 5 -> {
                nowMs += random.nextInt(20_000);
                group.expire(nowMs);
            }
            case 6, 7, 8, 9, 10 -> member.revoke();
            case 11, 12, 13, 14, 15 -> stepAssignment();
            case 16, 17, 18, 19, 20, 21, 22, 23 -> member.startHeartbeat(random.nextInt(5) == 0);
            default -> member.heartbeat(random.nextInt(5) == 0);
        }
    }

    @Test
    void oneAssignmentServesAllJoinsThatHaveArrived() {
        topics.put("a", 2_000);
        List<Member> members =
                Stream.generate(() -> new Member(null)).limit(200).toList();
        members.forEach(member -> member.startHeartbeat(false));
        AssignmentTask task = Objects.requireNonNull(group.dueAssignment());
        var late = new Member(null);
        late.startHeartbeat(false);
        assertThat(task.isSmall()).isFalse();
        assertThat(responseCount).isZero();
        assertThat(group.members()).as("stored").isEmpty();

        group.assign(task.compute());
        group.resumeWaiters(16, nowMs);
        assertThat(responseCount).isEqualTo(16);
        assertThat(group.members()).as("stored").hasSize(16);
        group.resumeWaiters(1_000, nowMs);

        assertThat(members).allSatisfy(member -> assertThat(member.owned).hasSize(10));
        assertThat(group.state().epoch()).isOne();
        assertThat(late.epoch).isZero();
        finishAssignments();
        assertThat(late.epoch).isEqualTo(2);
    }

    @Test
    void aMemberThatDoesNotGiveUpPartitionsInTimeIsRemoved() {
        var stuck = new Member(null);
        var waiting = new Member(null);
        stuck.heartbeat(false);
        waiting.heartbeat(false);
        stuck.heartbeat(false);
        assertThat(group.deadlineMs()).isEqualTo(REBALANCE_TIMEOUT_MS);

        nowMs = REBALANCE_TIMEOUT_MS;
        group.expire(nowMs);
        waiting.heartbeat(false);

        assertThat(waiting.owned).hasSize(4);
        assertFails(GroupError.UNKNOWN_MEMBER_ID, () -> stuck.send(stuck.epoch));
    }

    @Test
    void aCommitWithThePreviousEpochCountsOnlyForPartitionsThatTheMemberStillOwns() {
        var first = new Member(null);
        first.heartbeat(false);
        int epoch = first.epoch;
        settle(List.of(first, new Member(null)));
        var who = new MemberRef(first.id, null);

        group.checkCommit(
                new AdmitCommit(
                        "g",
                        who,
                        epoch,
                        Map.of("a", List.of(first.owned.iterator().next().number()))),
                nowMs);
        assertFails(
                GroupError.STALE_MEMBER_EPOCH,
                () -> group.checkCommit(new AdmitCommit("g", who, epoch, Map.of("a", List.of(0, 1, 2, 3))), nowMs));
        assertFails(
                GroupError.STALE_MEMBER_EPOCH,
                () -> group.checkCommit(new AdmitCommit("g", who, first.epoch + 1, Map.of()), nowMs));
        assertFails(GroupError.FENCED_MEMBER_EPOCH, () -> first.send(first.epoch + 1));
    }

    @Test
    void anInstanceIdIsTakenOverOnlyAfterItsMemberHasLeft() {
        var before = new Member("static");
        var after = new Member("static");
        before.heartbeat(false);
        assertFails(GroupError.UNRELEASED_INSTANCE_ID, () -> after.send(0));

        var _ = before.send(-2);
        after.heartbeat(false);

        assertThat(after.owned).hasSize(4);
        assertThat(after.epoch).isEqualTo(before.epoch);
        assertFails(GroupError.FENCED_INSTANCE_ID, () -> before.send(before.epoch));
    }

    @Test
    void aRejectedJoinAddsNoMember() {
        var member = new Member(null);
        member.assignor = "sticky";
        assertFails(GroupError.UNSUPPORTED_ASSIGNOR, () -> member.send(0));
        member.assignor = null;
        member.subscription = List.of("x".repeat(GroupLimits.METADATA_BYTES_MAX));
        assertFails(GroupError.GROUP_MAX_SIZE_REACHED, () -> member.send(0));
        assertThat(group.size()).isZero();
    }
}
