package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("soak")
class RaftTransportTest {
    private static final long ELECTION_TIMEOUT_MS = 1_000;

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
