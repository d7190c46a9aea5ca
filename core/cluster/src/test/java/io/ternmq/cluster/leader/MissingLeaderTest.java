package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.FreePorts;
import java.io.IOException;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

class MissingLeaderTest {
    @Test
    void saysWhichNodeIsAwayAndWhy() throws IOException {
        int port = FreePorts.take();
        RaftPeerId own = RaftPeerId.valueOf("own");
        RaftPeer away = RaftPeer.newBuilder()
                .setId("away")
                .setAddress("127.0.0.1:" + port)
                .build();
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.randomId(), RaftPeer.newBuilder().setId(own).build(), away);

        List<String> answers =
                new MissingLeader(SystemEpochClock.INSTANCE, null, () -> {}).peerStates(group, own, 60_000);

        assertThat(answers)
                .singleElement()
                .asString()
                .startsWith("127.0.0.1:" + port + " does not respond: ")
                .contains("ConnectException");
    }
}
