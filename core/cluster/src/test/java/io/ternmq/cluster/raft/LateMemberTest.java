package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.NodeMembership;
import io.ternmq.cluster.membership.ClusterBootstrap;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LateMemberTest {
    @Test
    void onlyAMemberThatHasNeverStoredAnEntryWasLate(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, 3, 2_000)) {
            NodeAddress third = NodeMembership.address(group.group().getPeer(RaftTestGroup.id(2)));
            assertThat(ClusterBootstrap.wasLate(group.group(), third, null))
                    .as("without a response")
                    .isFalse();
            for (int i = 0; i < 2; i++) {
                group.add();
                group.serve(i);
            }
            group.replicate(new byte[] {1});
            await().atMost(RaftTestGroup.PATIENCE).until(() -> ClusterBootstrap.wasLate(group.group(), third, null));

            group.add();
            group.serve(2);
            group.awaitApplied(2, new byte[] {1});

            await().atMost(RaftTestGroup.PATIENCE).until(() -> !ClusterBootstrap.wasLate(group.group(), third, null));
        }
    }
}
