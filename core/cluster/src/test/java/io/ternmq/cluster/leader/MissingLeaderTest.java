package io.ternmq.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
        InetAddress loopback = InetAddress.getLoopbackAddress();
        // Nothing listens on the client's end of a connection, and no other process can take that port.
        try (var server = new ServerSocket(0, 1, loopback);
                var client = new Socket(loopback, server.getLocalPort(), loopback, 0)) {
            int port = client.getLocalPort();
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
                    .contains("refused");
        }
    }
}
