package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.AppendPacing.BUSY_INTERVAL_NANOS;
import static io.ternmq.cluster.raft.AppendPacing.INTERVAL_NANOS;
import static io.ternmq.cluster.raft.AppendPacing.URGENCY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendPacingTest {
    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - INTERVAL_NANOS / 2);
    private final AppendPacing pacing = new AppendPacing(nanos::get);

    @Test
    void onlyAFollowerOutsideTheQuorumWaitsForTheEndOfTheInterval() {
        pacing.onRequest(0, true);
        pacing.onConfirmation(true);
        assertThat(pacing.isDeferred()).isFalse();

        pacing.onConfirmation(false);
        nanos.addAndGet(INTERVAL_NANOS - 1);
        assertThat(pacing.isDeferred()).isTrue();
        assertThat(pacing.remainingMs()).isEqualTo(1);

        nanos.incrementAndGet();
        assertThat(pacing.isDeferred()).isFalse();
        assertThat(pacing.remainingMs()).isZero();
    }

    @Test
    void proposalsExtendTheIntervalUpToALimit() {
        defer();
        assertThat(proposeWhileDeferred()).isEqualTo(BUSY_INTERVAL_NANOS);
    }

    @Test
    void aProposalWithoutASuccessorWaitsForOnlyOneInterval() {
        defer();
        nanos.addAndGet(INTERVAL_NANOS - 1);
        pacing.onProposal(false);

        nanos.addAndGet(INTERVAL_NANOS - 1);
        assertThat(pacing.isDeferred()).isTrue();
        nanos.incrementAndGet();
        pacing.onProposal(false);
        assertThat(pacing.isDeferred()).isFalse();
    }

    @Test
    void intervalsStayShortForAWhileAfterAnUrgentProposal() {
        defer();
        pacing.onProposal(true);
        assertThat(proposeWhileDeferred()).isEqualTo(INTERVAL_NANOS);
        defer();
        assertThat(proposeWhileDeferred()).isEqualTo(INTERVAL_NANOS);

        nanos.addAndGet(URGENCY_NANOS);
        defer();
        assertThat(proposeWhileDeferred()).isEqualTo(BUSY_INTERVAL_NANOS);
    }

    private void defer() {
        pacing.onRequest(0, true);
        pacing.onConfirmation(false);
    }

    /** Returns for how long the follower was deferred. */
    private long proposeWhileDeferred() {
        long beginNanos = nanos.get();
        while (pacing.isDeferred()) {
            pacing.onProposal(false);
            nanos.addAndGet(INTERVAL_NANOS / 5);
        }
        return nanos.get() - beginNanos;
    }

    @Test
    void aFollowerThatIsCatchingUpNeverWaits() {
        pacing.onConfirmation(false);
        pacing.onRequest(3, true);

        assertThat(pacing.onRequest(7, false)).isEqualTo(7);
        assertThat(pacing.isDeferred()).isFalse();
    }

    @Test
    void theAnnouncedCommitIndexAdvancesOnceInEachBusyIntervalUnlessItIsUrgent() {
        assertThat(pacing.onRequest(3, true)).isEqualTo(3);
        nanos.addAndGet(BUSY_INTERVAL_NANOS - 1);
        assertThat(pacing.onRequest(4, true)).isEqualTo(3);
        nanos.incrementAndGet();
        assertThat(pacing.onRequest(5, true)).isEqualTo(5);

        pacing.onProposal(true);
        nanos.addAndGet(INTERVAL_NANOS);
        assertThat(pacing.onRequest(6, true)).isEqualTo(6);
    }

    @Test
    void aHeartbeatAnnouncesTheLastCommitAfterAnIntervalWithoutRequests() {
        pacing.onAnnounced(pacing.onRequest(3, true));
        nanos.addAndGet(INTERVAL_NANOS - 1);
        assertThat(pacing.needsHeartbeat(4)).isFalse();

        nanos.incrementAndGet();
        assertThat(pacing.needsHeartbeat(3)).isFalse();
        assertThat(pacing.needsHeartbeat(4)).isTrue();

        pacing.onAnnounced(4);
        assertThat(pacing.needsHeartbeat(4)).isFalse();
    }

    @Test
    void theFirstConfirmationsOfTheNewestEntryFormTheQuorum() {
        var order = new ConfirmationOrder();

        assertThat(List.of(order.isInQuorum(1, 3), order.isInQuorum(1, 3))).containsExactly(true, false);
        assertThat(List.of(order.isInQuorum(3, 3), order.isInQuorum(2, 3))).containsExactly(true, false);
        assertThat(List.of(order.isInQuorum(4, 5), order.isInQuorum(4, 5), order.isInQuorum(4, 5)))
                .containsExactly(true, true, false);
    }

    @Test
    @Tag("slow")
    void theDeferredFollowerTakesOverWhenTheOtherStops(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, 3, 4_000)) {
            for (int node = 0; node < 3; node++) {
                group.add();
            }
            group.node(0).listen(RaftTestGroup.id(0));
            group.serve(1);
            group.serve(2);
            group.node(0).bootstrap(group.group());
            group.replicate(entry(0));
            AtomicLong clock = group.stopClock();
            for (int node = 0; node < 3; node++) {
                group.awaitApplied(node, entry(0));
            }
            var sent = new AtomicLong();
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        group.replicate(entry(sent.incrementAndGet()));
                        return followersByProgress(group).stream()
                                .anyMatch(node -> logEnd(group, node) < sent.get() - 20);
                    });
            List<Integer> followers = followersByProgress(group);

            group.node(followers.get(1)).close();
            byte[] next = entry(sent.incrementAndGet());
            group.node(3 - followers.get(0) - followers.get(1)).propose(next, false, () -> {});
            await().atMost(Duration.ofSeconds(30)).until(() -> {
                clock.addAndGet(INTERVAL_NANOS);
                return group.applied(followers.get(0)).contains(ByteBuffer.wrap(next));
            });
            for (int i = 0; i < 20; i++) {
                group.replicate(entry(sent.incrementAndGet()));
            }

            group.awaitApplied(followers.get(0), entry(sent.get()));
            assertThat(group.applied(followers.get(0)).stream().distinct()).hasSize((int) sent.get() + 1);
        }
    }

    private static List<Integer> followersByProgress(RaftTestGroup group) throws IOException {
        int leader = 0;
        while (leader < 2 && !group.node(leader).division().getInfo().isLeader()) {
            leader++;
        }
        int one = (leader + 1) % 3;
        int other = (leader + 2) % 3;
        return logEnd(group, one) <= logEnd(group, other) ? List.of(one, other) : List.of(other, one);
    }

    private static long logEnd(RaftTestGroup group, int node) {
        try {
            return group.node(node).division().getRaftLog().getNextIndex();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static byte[] entry(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
