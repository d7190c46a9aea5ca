package io.ternmq.cluster.raft;

import static io.ternmq.cluster.raft.RaftTestGroup.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("soak")
class RaftTransportTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;

    @ParameterizedTest
    @ValueSource(strings = {"", "1"})
    void recordBatchesAreAllowedOnlyWhileAllFollowersReadThem(String olderLevel, @TempDir Path directory)
            throws IOException {
        try (var group = new RaftTestGroup(directory, 3, ELECTION_TIMEOUT_MS)) {
            for (int i = 0; i < 3; i++) {
                group.add();
                group.serve(i);
            }
            await().atMost(PATIENCE).until(() -> anyAllowsBatches(group));
            int follower = group.node(0).areAllUpgraded() ? 1 : 0;

            group.node(follower).close();
            group.downgrade(follower, olderLevel);
            group.serve(follower);
            group.replicate(new byte[] {1});

            await().atMost(PATIENCE).until(() -> !anyAllowsBatches(group));
        }
    }

    @Test
    void successorKnowsThatTheFailedLeaderWasUpgraded(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, 3, ELECTION_TIMEOUT_MS)) {
            for (int i = 0; i < 3; i++) {
                group.add();
                group.serve(i);
            }
            int leader = await().atMost(PATIENCE)
                    .until(
                            () -> IntStream.range(0, 3)
                                    .filter(i -> group.node(i).areAllUpgraded())
                                    .findFirst(),
                            OptionalInt::isPresent)
                    .orElseThrow();

            group.node(leader).close();

            await().atMost(PATIENCE)
                    .until(() -> IntStream.range(0, 3)
                            .anyMatch(i -> i != leader && group.node(i).areAllUpgraded()));
        }
    }

    private static boolean anyAllowsBatches(RaftTestGroup group) {
        return IntStream.range(0, 3).anyMatch(i -> group.node(i).areAllUpgraded());
    }

    @Test
    void aCandidateWritesItsOwnVoteBeforeItAsksForOthers(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, 2, ELECTION_TIMEOUT_MS)) {
            for (int i = 0; i < 2; i++) {
                group.add();
                group.serve(i);
            }
            group.replicate(new byte[] {1});

            assertThat(IntStream.range(0, 2))
                    .anySatisfy(i -> assertThat(group.current(i).resolve("raft-meta.copy"))
                            .content()
                            .contains("votedFor=" + RaftTestGroup.id(i)));
        }
    }
}
