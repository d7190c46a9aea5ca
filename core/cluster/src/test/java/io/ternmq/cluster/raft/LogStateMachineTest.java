package io.ternmq.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.storage.AppliedIndex;
import io.ternmq.cluster.storage.AppliedIndexFile;
import io.ternmq.cluster.storage.AppliedIndexTracker;
import io.ternmq.log.storage.DiskDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.protocol.ClientId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogStateMachineTest {
    @Test
    void aCopiedLogBecomesTheSnapshotOnlyAtAReload(@TempDir Path directory) throws IOException {
        var tracker = new AppliedIndexTracker(new AppliedIndexFile(DiskDirectory.open(directory)));
        tracker.persist(new AppliedIndex(1, 9, 900));
        var machine = new LogStateMachine(null, tracker, null, ClientId.randomId(), null, () -> Long.MAX_VALUE);
        machine.reinitialize();

        tracker.persist(new AppliedIndex(2, 373, 37_300));
        assertThat(machine.getLatestSnapshot().getIndex()).isEqualTo(9);

        machine.pause();
        machine.reinitialize();
        assertThat(machine.getLatestSnapshot().getIndex()).isEqualTo(373);
    }
}
