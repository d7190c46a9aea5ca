package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ShardSpec;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class LeaderLogTest {
    private static final RaftPeerId OWN = RaftPeerId.valueOf("own");
    private static final RaftPeerId A = RaftPeerId.valueOf("a");
    private static final RaftPeerId B = RaftPeerId.valueOf("b");

    private long nowMs;
    private final LeaderLog log =
            new LeaderLog(() -> nowMs, new ShardSpec(0, new ClusterLayout(1, ClusterLayout.EVERY_NODE), 0));

    @Test
    void onlyAnAnnouncedTransferIsAHandOver() {
        log.changed(A, OWN, 1);
        assertThat(log.reason(OWN))
                .as("killed right after a heartbeat")
                .isEqualTo(": a was unreachable or stepped down");
        log.transferAnnounced(A);
        assertThat(log.reason(OWN)).isEqualTo(": a transferred leadership");
        log.changed(B, OWN, 2);
        assertThat(log.reason(OWN)).isEqualTo(": b was unreachable or stepped down");
    }

    @Test
    void anAnnouncementOfATransferThatFailedExpires() {
        log.changed(OWN, OWN, 1);
        log.transferAnnounced(OWN);
        assertThat(log.reason(OWN)).isEqualTo(": this node transferred leadership");
        nowMs += LeaderLog.ANNOUNCEMENT_MS;
        assertThat(log.reason(OWN)).isEqualTo(": this node lost its quorum or stepped down");
    }
}
