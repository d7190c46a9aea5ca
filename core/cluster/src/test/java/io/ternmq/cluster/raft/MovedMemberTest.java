package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.net.HostResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
class MovedMemberTest {
    private static final String NAME = "moved-member.invalid";

    @Test
    void ratisAbandonsAnAddressThatNeverRespondsOnceTheNameHasAnother(@TempDir Path directory) throws IOException {
        InetAddress former = InetAddress.getByName("127.0.0.2");
        HostResolver.SERVER.pin(NAME, former);
        try (var group = new RaftTestGroup(directory, List.of(RaftTestGroup.LOOPBACK, NAME), 500);
                var silent = new ServerSocket(group.raftPort(1), 50, former)) {
            RatisNode candidate = group.add();
            group.serve(0);
            RatisNode moved = group.add();
            silent.setSoTimeout((int) RaftTestGroup.PATIENCE.toMillis());
            try (Socket attempt = silent.accept()) {
                assertThat(attempt.getInputStream().read()).as("the first byte").isNotNegative();
                group.restart(1, 600_000);

                HostResolver.SERVER.pin(NAME, InetAddress.getLoopbackAddress());

                byte[] entry = {1};
                group.replicate(entry);
                group.awaitApplied(1, entry);
                assertThat(moved.division().getInfo().getLeaderId())
                        .isEqualTo(candidate.division().getId());
                assertThat(attempt.getInputStream().readAllBytes())
                        .as("what was sent before it closed")
                        .isNotEmpty();
            }
        }
    }
}
