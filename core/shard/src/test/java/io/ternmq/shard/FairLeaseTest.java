package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.fixtures.Seeds;
import io.ternmq.log.LogSettings;
import io.ternmq.log.storage.FaultyDisk;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.RetryPolicy;
import io.ternmq.protocol.window.KeyLag;
import io.ternmq.shard.Consuming.Held;
import io.ternmq.shard.catalog.GroupConfig;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FairLeaseTest {

    private static final int WINDOW = 4_096;
    private static final int QUEUES = 2;

    private final FaultyDisk disk = new FaultyDisk(1);
    private final ShardFixture shard = new ShardFixture(
                    disk::root, LogSettings.defaults().withSizes(1 << 22, 1 << 20, 4_096))
            .withOpenMessagesMax(2 * WINDOW);
    private final Consuming render = new Consuming(shard, "render", "jobs");

    /** The offsets by body, which is "tenant/ordering key/queue". */
    private final Map<String, TreeSet<Long>> unhandled = new HashMap<>();

    private final long[] sentCounts = new long[QUEUES];
    private long handledCount;

    FairLeaseTest() {
        shard.topic("jobs", QUEUES);
        fairBy("tenant", Map.of());
    }

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void aSmallKeyPassesABacklogThatWasReadBetweenRequests() {
        send("large", 0, 12_000);
        send("small", 0, 1);
        render.take(1).forEach(this::handle);
        for (int i = 0; i < 10; i++) {
            shard.advance(100);
        }

        assertThat(shard.<List<KeyLag>>ask(outcome -> shard.shard().leases().listFairKeys("render", 5, outcome)))
                .containsExactly(new KeyLag("large", 11_999, 0), new KeyLag("small", 1, 0));
        assertThat(inFlightCount()).isLessThan(300);
        assertThat(receive(1)).containsExactly("small");
    }

    @Test
    void aSmallKeyPassesManyBacklogsThatFillTheWindowTogether() {
        for (int i = 0; i < 6_000; i++) {
            send("tenant" + i % 100, "", 0);
        }
        send("small", 0, 1);

        List<String> tenants = new ArrayList<>();
        for (int i = 0; i < 11; i++) {
            tenants.addAll(receive(10));
            shard.advance(300);
        }

        assertThat(tenants).contains("small");
    }

    @Test
    void keysShareByWeightWhateverTheirPartitions() {
        fairBy("tenant", Map.of("fair.weight.gold", "3"));
        send("gold", 0, 1_000);
        send("wide", 0, 500);
        send("wide", 1, 500);

        List<String> tenants = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            tenants.addAll(receive(8));
        }

        assertThat(Collections.frequency(tenants, "gold")).isBetween(595, 605);
        assertThat(unhandled.get("wide//1")).hasSizeBetween(395, 405);
    }

    @Test
    void aStreamOfNewKeysDoesNotStarveAnOldOne() {
        send("old", 0, 100);

        List<String> tenants = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            send("new" + i, 0, 1);
            tenants.addAll(receive(1));
        }

        assertThat(Collections.frequency(tenants, "old")).isGreaterThan(10);
    }

    @Test
    void aLoneKeyUsesAllHandlers() {
        send("lone", 0, 600);

        int count = 0;
        for (int i = 0; i < 6; i++) {
            count += render.take(100).size();
        }

        assertThat(count).isEqualTo(600);
    }

    @Test
    void aConcurrencyLimitHoldsAcrossPartitionsAndARestart() {
        fairBy("tenant", Map.of("fair.concurrency", "3"));
        send("a", 0, 400);
        send("a", 1, 400);
        List<Held> held = render.take(10);
        assertThat(held).hasSize(3);
        shard.restart();
        Consuming.Take waiting = render.ask(10, Consuming.INVISIBLE_MS, 10_000);
        assertThat(waiting.answered).isFalse();

        render.tryAgain(held.get(0), 20_000, 0);
        shard.work();

        assertThat(waiting.held())
                .as("a message that waits for its retry frees its permit")
                .hasSize(1);
    }

    @Test
    void aRateHoldsForAKeyWithoutABacklog() {
        fairBy("tenant", Map.of("fair.rate", "0.5"));
        send("a", 0, 1);
        assertThat(receive(10)).hasSize(1);
        shard.advance(1_500);
        send("a", 1, 5);

        Consuming.Take waiting = render.ask(10, Consuming.INVISIBLE_MS, 10_000);
        assertThat(waiting.answered).isFalse();
        shard.advance(500);

        assertThat(waiting.held()).hasSize(1);
    }

    @Test
    void aPausedKeyKeepsOneMessageInMemory() {
        fairBy("tenant", Map.of("fair.paused.a", "true"));
        send("a", 0, 1_000);
        send("b", 0, 1);
        assertThat(receive(10)).containsExactly("b");
        assertThat(inFlightCount()).isOne();

        fairBy("tenant", Map.of());

        drain();
    }

    @Test
    void groupsThatHaveReadAheadAndStoppedLeaveRoomForOthers() {
        for (int i = 0; i < 4_000; i++) {
            send("tenant" + i, "", i % QUEUES);
        }
        shard.work();
        for (int i = 0; i < 12; i++) {
            var group = new GroupConfig(
                    "stopped" + i,
                    true,
                    true,
                    false,
                    1,
                    16,
                    true,
                    Map.of("fair.header", "tenant"),
                    RetryPolicy.CLASSIC);
            assertThat(Consuming.of(shard, group, "jobs").take(1)).hasSize(1);
        }

        assertThat(Consuming.of(shard, GroupConfig.of("plain"), "jobs").take(500))
                .hasSize(500);
    }

    @Test
    void aStuckOrderingKeyDoesNotBlockItsFairKey() {
        render.ordered = true;
        for (int i = 0; i < 5_000; i++) {
            send("a", "stuck", 0);
        }
        send("a", "free", 0);
        shard.work();
        assertThat(render.take(1)).hasSize(1);

        Consuming.Take waiting = render.ask(1, Consuming.INVISIBLE_MS, 10_000);
        for (int i = 0; i < 10; i++) {
            shard.advance(100);
        }

        assertThat(Consuming.bodies(waiting.held())).containsExactly("a/free/0");
    }

    /** Retries of under a minute, and those of ordered consumers, have no other reason to leave the window. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tenantsThatFailOneAfterTheOtherLeaveRoomForAHealthyOne(boolean isOrdered) {
        render.ordered = isOrdered;
        render.perKeyMax = 1;
        for (int tenant = 0; tenant < 40; tenant++) {
            for (int i = 0; i < 200; i++) {
                send("down" + tenant, "k" + i, 0);
            }
            shard.work();
            for (List<Held> held = render.take(200); !held.isEmpty(); held = render.take(200)) {
                held.forEach(each -> render.tryAgain(each, 10_000, 0));
                shard.work();
            }
        }
        send("healthy", 0, 1);

        assertThat(receive(10)).containsExactly("healthy");
        drain();
        assertThat(handledCount).isEqualTo(sentCounts[0]);
    }

    @ParameterizedTest
    @ValueSource(strings = {"region", "misspelled", ""})
    void afterAChangeOfTheHeaderAPausedKeyDelaysNoOther(String earlierHeader) {
        render.ordered = earlierHeader.isEmpty();
        fairBy(earlierHeader, Map.of());
        send("a", 0, 5_000);
        send("c", "other", 0);
        render.take(1).forEach(held -> render.tryAgain(held, 5_000, 0));
        for (int i = 0; i < 30; i++) {
            render.take(1).forEach(this::handle);
            shard.advance(100);
        }

        fairBy("tenant", Map.of("fair.paused.a", "true", "fair.paused.e", "true"));
        send("e", 0, 5_000);
        send("c", "last", 0);
        for (int i = 0; i < 30; i++) {
            receive(10);
            shard.advance(100);
        }

        assertThat(unhandled.get("c/other/0")).isEmpty();
        assertThat(unhandled.get("c/last/0")).isEmpty();
        fairBy("tenant", Map.of());
        drain();
        assertThat(handledCount).isEqualTo(sentCounts[0]);
    }

    /** The new key's range covers what was handled under the other old key. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewHeaderThatCutsAcrossTheBacklogsRepeatsNoMessage(boolean restarts) {
        fairBy("region", Map.of("fair.paused.eu", "true"));
        for (int i = 0; i < 1_200; i++) {
            send(i == 1_198 ? "healthy" : "big", "", 0, i % 2 == 0 ? "eu" : "us");
        }
        for (int i = 0; i < 10; i++) {
            receive(100);
        }
        assertThat(handledCount).isEqualTo(600);

        fairBy("tenant", Map.of("fair.paused.big", "true"));
        List<String> tenants = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            tenants.addAll(receive(10));
        }

        assertThat(tenants).containsExactly("healthy");
        if (restarts) {
            shard.restart();
        }
        fairBy("tenant", Map.of());
        drain();
        assertThat(handledCount).isEqualTo(sentCounts[0]);
    }

    static LongStream seeds() {
        return Seeds.range(2);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void restartsAndNewSettingsNeitherLoseNorReorderMessages(long seed) {
        Random random = new Random(seed);
        render.ordered = seed % 2 == 0;
        render.perKeyMax = 8;
        boolean crashes = seed % 4 == 0 || seed % 4 == 1;
        boolean changesHeader = crashes || seed % 8 < 4;
        for (int step = 0; step < 200; step++) {
            String tenant = "t" + random.nextInt(4);
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> {
                    int keyCount = 1 + random.nextInt(3) * 20;
                    int queue = random.nextInt(QUEUES);
                    for (int i = random.nextInt(500); i > 0; i--) {
                        int key = random.nextInt(keyCount);
                        send(tenant, "k" + key, queue, "r" + key % 3);
                    }
                    shard.work();
                }
                case 3 -> {
                    if (crashes) {
                        shard.restartRandomly(random, disk);
                    } else {
                        shard.restart();
                    }
                }
                case 4 ->
                    fairBy(
                            List.of("tenant", "tenant", "region", "").get(changesHeader ? random.nextInt(4) : 0),
                            Map.of("fair.paused." + tenant, "true", "fair.paused.r" + random.nextInt(4), "true"));
                case 5, 6, 7 -> shard.advance(random.nextInt(2_500));
                default -> receive(1 + random.nextInt(128));
            }
        }
        fairBy("tenant", Map.of());

        drain();

        assertThat(crashes || handledCount == sentCounts[0] + sentCounts[1])
                .as("only a crash repeats messages")
                .isTrue();
    }

    /** The tenants do not fit into the window, so their messages leave it and return many times. */
    @ParameterizedTest
    @MethodSource("seeds")
    void throttledMessagesThatLeaveTheWindowAreNeitherLostNorRepeatedNorReordered(long seed) {
        Random random = new Random(seed);
        render.ordered = seed % 2 == 0;
        render.perKeyMax = 8;
        for (int step = 0; step < 150; step++) {
            switch (step == 0 ? 4 : random.nextInt(16)) {
                case 0, 1, 2 -> {
                    int tenantCount = random.nextBoolean() ? 3 : 300;
                    int keyCount = 1 + random.nextInt(2) * 20;
                    for (int i = random.nextInt(1_500); i > 0; i--) {
                        int key = random.nextInt(keyCount);
                        send("t" + random.nextInt(tenantCount), "k" + key, random.nextInt(QUEUES), "r" + key % 3);
                    }
                    shard.work();
                }
                case 3 -> shard.restart();
                case 4 ->
                    fairBy(
                            random.nextInt(5) == 0 ? "region" : "tenant",
                            Map.of("fair.rate", random.nextBoolean() ? "0.1" : "3", "fair.rate.t" + step % 3, "0"));
                case 5, 6, 7 -> shard.advance(random.nextInt(2_500));
                default -> receive(1 + random.nextInt(400));
            }
        }

        fairBy("tenant", Map.of());
        drain();
        assertThat(handledCount).isEqualTo(sentCounts[0] + sentCounts[1]);
    }

    private void fairBy(String header, Map<String, String> settings) {
        Map<String, String> attributes = new HashMap<>(settings);
        attributes.put("fair.header", header);
        var group = new GroupConfig(
                "render",
                true,
                true,
                false,
                1,
                10_000,
                true,
                header.isEmpty() ? Map.of() : attributes,
                RetryPolicy.CLASSIC);
        Consuming.of(shard, group, "jobs");
    }

    private void send(String tenant, int queue, int count) {
        for (int i = 0; i < count; i++) {
            send(tenant, "", queue);
        }
        shard.work();
    }

    private void send(String tenant, String key, int queue) {
        send(tenant, key, queue, "r" + tenant.hashCode() % 2);
    }

    private void send(String tenant, String key, int queue, String region) {
        String body = tenant + "/" + key + "/" + queue;
        shard.send(
                "jobs", queue, body, Map.of("tenant", tenant, "region", region, PropertyNames.SHARDING_KEY, "o" + key));
        unhandled.computeIfAbsent(body, any -> new TreeSet<>()).add(sentCounts[queue]++);
        if (sentCounts[queue] % 100 == 0) {
            shard.work();
        }
    }

    /** Handles up to so many messages, and returns their tenants. */
    private List<String> receive(int countMax) {
        List<Held> held = render.ask(countMax, 2_000, 0).held();
        held.forEach(this::handle);
        return held.stream()
                .map(each -> each.body().substring(0, each.body().indexOf('/')))
                .toList();
    }

    private void handle(Held held) {
        TreeSet<Long> offsets = unhandled.get(held.body());
        if (render.ordered) {
            assertThat(offsets.lower(held.offset()))
                    .as("unhandled before %s", held)
                    .isNull();
        }
        offsets.remove(held.topic().equals("jobs") ? held.offset() : offsets.first());
        handledCount++;
        render.acknowledge(held);
    }

    private void drain() {
        for (int idle = 0; idle < 40; idle++) {
            if (receive(256).isEmpty()) {
                shard.advance(500);
            } else {
                idle = 0;
            }
        }
        assertThat(unhandled.values()).allMatch(TreeSet::isEmpty);
        assertThat(new long[] {render.committed(0), render.committed(1)}).isEqualTo(sentCounts);
        assertThat(inFlightCount()).isZero();
    }

    private int inFlightCount() {
        return shard.<Integer>ask(outcome -> shard.shard().leases().countInFlight(outcome));
    }
}
