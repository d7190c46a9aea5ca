package io.ternmq.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BacklogTest {
    @Test
    void aStallDoesNotFreezeTheReportedLag(@TempDir Path folder) {
        var passedMs = new AtomicLong();
        var stallMs = new AtomicLong();
        EpochClock clock = () -> System.currentTimeMillis() + passedMs.addAndGet(stallMs.get());
        try (var shard = new OpenShard(folder, 0, clock)) {
            var access = new ShardAccess(shard.broker());
            var backlog = new Backlog(access, new DelayLevelCounts(access));
            stallMs.set(10_000);
            Backlog.Snapshot stalled = backlog.recent();
            stallMs.set(0);
            passedMs.addAndGet(2_000);

            assertThat(backlog.recent()).isNotSameAs(stalled);
        }
    }
}
