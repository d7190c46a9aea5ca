package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ternmq.shard.ShardLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A response has one segment of about 16 entries, and the throttled rate is about 64 entries per millisecond. Time
 * passes only while the transfer pauses.
 */
class LogTransferTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLagShrinksAlthoughTheLogGrowsFasterThanTheThrottledRate(boolean isFullCopy) throws IOException {
        var leader = new StoredReplica(directory.resolve("leader")).apply(960, "a");
        try (ShardLog source = leader.open(0);
                ShardLog own = new StoredReplica(directory.resolve("own"))
                        .apply(1, "a")
                        .open(0)) {
            var transfer = new LogTransfer(
                    leader.serve(source.log(), () -> {}),
                    () -> false,
                    ms -> leader.apply(source.log(), (int) ms * 96, "a"));
            long backlog = transfer.status().end().position();

            if (isFullCopy) {
                transfer.copyTo(directory.resolve("copy"));
            } else {
                transfer.appendTo(own.log(), backlog, status -> false);
            }

            assertThat(source.log().end().position() - backlog).isLessThan(backlog * 3 / 4);
        }
    }

    @Test
    void anIdleSourceIsReadAt64MibPerSecondHoweverSmallItsSegmentsAre() throws IOException {
        var leader = new StoredReplica(directory.resolve("leader")).apply(1_000, "a");
        var pausedMs = new AtomicLong();
        try (ShardLog source = leader.open(0)) {
            new LogTransfer(leader.serve(source.log(), () -> {}), () -> false, pausedMs::addAndGet)
                    .copyTo(directory.resolve("copy"));

            assertThat(pausedMs).hasValueCloseTo(source.log().end().position() * 1_000 / (64 << 20), within(1L));
        }
    }
}
