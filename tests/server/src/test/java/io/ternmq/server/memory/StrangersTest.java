package io.ternmq.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients without a login can make a gateway hold. */
@Tag("soak")
class StrangersTest {
    @Test
    void rejectedHeartbeatsLeaveRoomForOtherConnections(@TempDir Path folder) throws IOException {
        int port = NodePorts.find(1).get(0);
        List<RemotingSocket> strangers = new ArrayList<>();
        ServerFixture server = ServerFixture.start(
                folder,
                "access=required",
                "memory.budget-size=16MiB",
                "external.address=127.0.0.1:" + port,
                "external.port=" + port,
                "grpc.enabled=false",
                "http.enabled=false",
                "mqtt.enabled=false");
        try (server) {
            for (int bytes = 1024 * 1024; bytes >= 4096; bytes /= 4) {
                for (int i = 0; i < 12; i++) {
                    var stranger = new RemotingSocket(port);
                    strangers.add(stranger);
                    assertThat(stranger.send(RequestCode.HEART_BEAT, " ".repeat(bytes))
                                    .read()
                                    .code())
                            .isEqualTo(ResponseCode.NO_PERMISSION);
                }
            }
        } finally {
            for (RemotingSocket stranger : strangers) {
                stranger.close();
            }
        }
    }
}
