package io.ternmq.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.shard.ShardLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A response has one segment of about 16 entries. Time passes only while the transfer pauses. */
class LogTransferTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLagShrinksAlthoughTheLogGrowsFasterThanTheThrottledRate(boolean isFullCopy) throws IOException {
        var leader = new StoredReplica(directory.resolve("leader")).apply(240, "a");
        try (ShardLog source = leader.open(0);
                ShardLog own = new StoredReplica(directory.resolve("own"))
                        .apply(1, "a")
                        .open(0)) {
            var transfer = new LogTransfer(
                    leader.serve(source.log(), () -> {}), () -> false, ms -> leader.apply(source.log(), 24, "a"));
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
    void everyRequestToAnIdleSourceIsThrottled() throws IOException {
        var leader = new StoredReplica(directory.resolve("leader")).apply(100, "a");
        var requests = new AtomicInteger();
        var pauses = new AtomicInteger();
        try (ShardLog source = leader.open(0)) {
            new LogTransfer(
                            leader.serve(source.log(), requests::incrementAndGet),
                            () -> false,
                            ms -> pauses.incrementAndGet())
                    .copyTo(directory.resolve("copy"));
        }

        assertThat(pauses).hasValue(requests.get()).hasValueGreaterThan(5);
    }
}
