package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One partition has more keys with a backlog than its window has places. */
class ManyKeysLeaseTest {
    private static final int KEY_COUNT = 12_000;
    private static final int BACKLOG = 5;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(
                    disk::root, LogSettings.defaults().withSizes(1 << 24, 1 << 22, 4_096))
            .withOpenMessagesMax(100_000);
    private final Map<String, Integer> handledByKey = new HashMap<>();

    ManyKeysLeaseTest() {
        shard.topic("jobs", 1);
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyThrottledTenantGetsItsTurnsAndSoDoesANewOne(boolean isInterleaved) {
        Consuming workers = group(Map.of("fair.header", "tenant", "fair.rate", "0.01"));
        workers.ordered = isInterleaved;
        sendBacklogs(isInterleaved);
        send("small");

        handleAll(workers);
        assertThat(handledByKey).hasSize(KEY_COUNT + 1);
        assertThat(handledByKey.values()).allMatch(count -> count == 1);

        shard.advance(95_000);
        Consuming.Take waiting = workers.ask(1, Consuming.INVISIBLE_MS, 20_000);
        assertThat(waiting.answered).isFalse();
        shard.advance(10_000);
        assertThat(waiting.held()).hasSize(1).allSatisfy(held -> handle(workers, held));
        handleAll(workers);
        assertThat(handledCount()).isEqualTo(2 * KEY_COUNT + 1);

        shard.restart();
        group(Map.of("fair.header", "tenant"));
        handleAll(workers);
        assertThat(handledCount()).isEqualTo(BACKLOG * KEY_COUNT + 1);
        assertThat(workers.committed(0)).isEqualTo(handledCount());
    }

    @Test
    void tenantsAtTheirConcurrencyLeaveRoomForANewOne() {
        Consuming workers = group(Map.of("fair.header", "tenant", "fair.concurrency", "1"));
        for (int i = 0; i < 4_000 * BACKLOG; i++) {
            send("key" + i / BACKLOG);
        }
        send("small");

        for (int i = 0; i < 100 && handledByKey.isEmpty(); i++) {
            workers.ask(500, 50_000, 0).held().stream()
                    .filter(held -> held.body().equals("small"))
                    .forEach(held -> handle(workers, held));
            shard.advance(200);
        }

        assertThat(handledByKey).containsOnlyKeys("small");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stuckOrderingKeysLeaveRoomForANewOne(boolean isFair) {
        Consuming workers = group(isFair ? Map.of("fair.header", "tenant") : Map.of());
        workers.ordered = true;
        sendBacklogs(false);
        send("small");

        for (int i = 0; i < 1_000 && handledByKey.isEmpty(); i++) {
            for (Held held : workers.take(256)) {
                if (held.body().equals("small")) {
                    handle(workers, held);
                } else {
                    workers.tryAgain(held, 3_600_000, 0);
                }
            }
            shard.advance(100);
        }
        assertThat(handledByKey).containsOnlyKeys("small");

        shard.restart();
        shard.advance(3_600_000);
        handleAll(workers);
        assertThat(handledCount()).isEqualTo(BACKLOG * KEY_COUNT + 1);
    }

    private Consuming group(Map<String, String> attributes) {
        var group = new GroupConfig("workers", true, true, false, 1, 16, true, attributes, RetryPolicy.CLASSIC);
        Consuming workers = Consuming.of(shard, group, "jobs");
        workers.perKeyMax = 1;
        return workers;
    }

    private void sendBacklogs(boolean isInterleaved) {
        for (int i = 0; i < KEY_COUNT * BACKLOG; i++) {
            send("key" + (isInterleaved ? i % KEY_COUNT : i / BACKLOG));
        }
    }

    private void send(String key) {
        shard.send("jobs", 0, key, Map.of("tenant", key, PropertyNames.SHARDING_KEY, key));
        if (key.endsWith("00") || key.equals("small")) {
            shard.work();
        }
    }

    private void handleAll(Consuming workers) {
        for (int idle = 0; idle < 20; idle++) {
            List<Held> held = workers.take(256);
            held.forEach(each -> handle(workers, each));
            if (held.isEmpty()) {
                shard.advance(100);
            } else {
                idle = 0;
            }
        }
    }

    private void handle(Consuming workers, Held held) {
        handledByKey.merge(held.body(), 1, Integer::sum);
        workers.acknowledge(held);
    }

    private int handledCount() {
        return handledByKey.values().stream().mapToInt(Integer::intValue).sum();
    }
}
