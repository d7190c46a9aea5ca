package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("a full garbage collection would pause the other tests")
class ClosedShardTest {
    @Test
    void sendingThreadDoesNotKeepAClosedShard() {
        WeakReference<Shard> closed = sendAndClose();

        await().atMost(Duration.ofSeconds(20)).until(() -> {
            System.gc();
            return closed.refersTo(null);
        });
    }

    private static WeakReference<Shard> sendAndClose() {
        try (var fixture = new ShardFixture(new FaultyDisk(7)::root, LogSettings.defaults())) {
            fixture.topic("orders", 1);
            assertThat(new Sender(fixture, false).send("orders", "body", Map.of()).offsets)
                    .containsExactly(0L);
            return new WeakReference<>(fixture.shard());
        }
    }
}
