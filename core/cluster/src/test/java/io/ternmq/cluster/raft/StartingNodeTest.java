package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ternmq.cluster.peer.Peers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartingNodeTest {
    private static final long ELECTION_TIMEOUT_MS = 600_000;
    private static final long RESPONSE_TIMEOUT_MS = 60_000;

    @Test
    void aStatusRequestBeforeTheFirstElectionFailsWithTheReason(@TempDir Path directory) throws IOException {
        try (var group = new RaftTestGroup(directory, 2, ELECTION_TIMEOUT_MS);
                var peers = new Peers(group.group(), null, RESPONSE_TIMEOUT_MS)) {
            group.add();
            group.serve(0);

            assertThatIOException()
                    .isThrownBy(() -> peers.status(RaftTestGroup.id(0)))
                    .withMessage(RaftTestGroup.id(0) + " is waiting for a leader");
        }
    }
}
