package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.fixtures.Seeds;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.window.FairKeys;
import io.ternmq.protocol.window.ParkedKeys;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class WindowParkingTest {
    /** More than a window holds. */
    private static final int MANY = Integer.getInteger("ternmq.keys", 5_000);

    private final List<String> log = new ArrayList<>();
    private final Map<String, BitSet> unhandled = new HashMap<>();
    private FairKeys fairKeys;
    private static final int UNORDERED = -1;

    private int perKeyMax = 64;
    private long leaseMs = 1_000;
    private boolean failsAtOnce;
    private int handledCount;
    private byte[] body = {};
    private long nowMs = 1_000_000;
    private ClaimCheckpoint stored = new ClaimCheckpoint(1, 1, 1, 0, 0, "");
    private PartitionCursor cursor = new PartitionCursor(stored, 0, 0, nowMs);

    @Test
    void anotherKeyIsDeliveredFromBehindAMillionMessages() {
        send("hot", 1_000_000);
        send("other", 1);

        drain("other"::equals);

        assertThat(cursor.window()).hasSizeLessThan(100);
        assertThat(stored.unacked()).hasSizeLessThan(200);
        assertThat(stored.limit()).isLessThan(2 * PartitionCursor.UNACKED_MAX);
        assertThat(StoredProgress.of(stored.committed(), stored.unacked())
                        .position()
                        .lag(0, log.size()))
                .isEqualTo(1_000_000);
    }

    static LongStream seeds() {
        return Seeds.range(4);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newOwnersOfEitherVersionNeitherLoseNorReorderParkedMessages(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 600; step++) {
            String slow = "hot" + step / 200;
            send(random.nextBoolean() ? slow : "hot" + random.nextInt(3), random.nextInt(150));
            send("key" + random.nextInt(50), 1);
            step(key -> !key.equals(slow));
            if (random.nextInt(3) == 0) {
                checkpoint();
            }
            if (random.nextInt(40) == 0) {
                cursor = new PartitionCursor(
                        random.nextInt(4) == 0 ? withoutParking(stored) : stored, 0, log.size(), nowMs);
            }
        }
        drain(key -> !key.equals("hot2"));
        drain(key -> true);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void newOwnersAndHeadersOfAFairGroupNeitherLoseNorReorderMessages(long seed) {
        Random random = new Random(seed);
        perKeyMax = seed % 2 == 0 ? 4 : UNORDERED;
        fairBy("user");
        boolean hasParked = false;
        for (int step = 0; step < 400; step++) {
            send("hot" + random.nextInt(3), random.nextInt(100));
            send("key" + random.nextInt(50), 1);
            step(key -> true);
            checkpoint();
            hasParked |= cursor.hasParked();
            if (random.nextInt(40) == 0) {
                fairBy(random.nextBoolean() ? "tenant" : "user");
            }
            if (random.nextInt(40) == 0) {
                cursor.close();
                cursor = new PartitionCursor(
                        random.nextInt(4) == 0 ? withoutFairKeys(stored) : stored, 0, log.size(), nowMs);
            }
        }
        assertThat(hasParked).isTrue();
        fairKeys = null;
        drain(key -> true);
    }

    @ParameterizedTest
    @ValueSource(ints = {UNORDERED, 1})
    void tenantsThatFailOneAfterTheOtherLeaveRoomForAHealthyOne(int perKey) {
        perKeyMax = perKey;
        leaseMs = 3_600_000;
        fairBy("tenant");
        for (int tenant = 100; tenant < 140; tenant++) {
            for (int key = 0; key < 300; key++) {
                send(tenant + "-" + key, 1);
            }
            for (int i = 0; i < 5; i++) {
                step(key -> false);
                cursor.window().stream()
                        .filter(each -> each.lease != 0)
                        .forEach(each -> cursor.release(each, each.dueMs, each.attempts));
                cursor.takeCrowdingRetries(0, 300, nowMs).forEach(moved -> cursor.ack(moved.pos));
                checkpoint();
            }
        }
        send("healthy", 100);

        drain("healthy"::equals);
    }

    @Test
    void largeMessagesOfLimitedKeysLeaveRoomForAHealthyOne() {
        body = new byte[1 << 20];
        fairBy("tenant", Map.of("fair.rate", "0.001", "fair.rate.hea", "0"));
        for (int tenant = 100; tenant < 200; tenant++) {
            send(tenant + "-", 20);
        }
        send("healthy", 100);

        drain("healthy"::equals);
    }

    @ParameterizedTest
    @ValueSource(ints = {UNORDERED, 1})
    void everyOneOfManyThrottledTenantsGetsItsTurns(int perKey) {
        perKeyMax = perKey;
        fairBy("user", Map.of("fair.rate", "0.001"));
        IntStream.range(0, MANY).forEach(tenant -> send("tenant" + tenant, 8));
        send("small", 1);

        drain("small"::equals, key -> true);
        assertThat(cursor.window()).hasSizeLessThanOrEqualTo(PartitionCursor.UNACKED_MAX);
        for (int round = 1; round <= 2; round++) {
            int leftCount = MANY * (8 - round);
            stepUntil(() -> unhandledCount() == leftCount, key -> true);
            nowMs += 1_000_000;
        }
    }

    @Test
    void aKeyIsDeliveredFromBehindManyStuckOnes() {
        perKeyMax = 1;
        leaseMs = 3_600_000;
        failsAtOnce = true;
        IntStream.range(0, MANY).forEach(key -> send("stuck" + key, 8));
        send("other", 1);

        drain("other"::equals);
        cursor = new PartitionCursor(stored, 0, log.size(), nowMs);
        send("later", 1);
        drain("later"::equals);

        nowMs += leaseMs;
        drain(key -> true);
    }

    @Test
    void aNewOwnerRepeatsNothingAfterANewHeaderHasCutAcrossTheBacklogs() {
        perKeyMax = UNORDERED;
        fairBy("user", Map.of("fair.paused.big-eu", "true"));
        for (int i = 0; i < 600; i++) {
            send("big-eu", 1);
            send("big-us", 1);
        }
        drain("big-us"::equals, key -> true);
        fairBy("tenant", Map.of("fair.paused.big", "true"));
        IntStream.range(0, 40).forEach(i -> send("big-" + i, 300));
        send("healthy", 1);
        drain("healthy"::equals, key -> true);
        assertThat(StoredProgress.of(stored.committed(), stored.unacked()).header())
                .isEqualTo("tenant");

        cursor.close();
        cursor = new PartitionCursor(cursor.finalCheckpoint().checkpoint(), 0, log.size(), nowMs);
        fairBy("tenant", Map.of());
        drain(key -> true);

        assertThat(handledCount).isEqualTo(log.size());
    }

    private int unhandledCount() {
        return log.size() - handledCount;
    }

    private void fairBy(String header) {
        fairBy(header, Map.of("fair.paused.hot0", "true"));
    }

    private void fairBy(String header, Map<String, String> settings) {
        Map<String, String> attributes = new HashMap<>(settings);
        attributes.put(FairPolicy.HEADER, header);
        var policy = FairPolicy.of(attributes);
        fairKeys = new FairKeys(policy, new FairKeys.Listener() {
            @Override
            public void onDeliverable() {}

            @Override
            public void wakeAt(long timeMs) {}

            @Override
            public void onTooManyKeys() {
                throw new AssertionError();
            }
        });
    }

    /** Returns what a version without fair keys reads. It ignores messages before the partition's first offset. */
    private static ClaimCheckpoint withoutFairKeys(ClaimCheckpoint claim) {
        return new ClaimCheckpoint(
                1, 1, 1, claim.committed(), claim.limit(), claim.unacked().replaceAll(" -\\S+", ""));
    }

    /** Returns what a version without parking reads. */
    private static ClaimCheckpoint withoutParking(ClaimCheckpoint claim) {
        return new ClaimCheckpoint(
                1, 1, 1, claim.committed(), claim.limit(), claim.unacked().replaceAll(" \\d+\\+[-0]\\S+", ""));
    }

    private void send(String key, int count) {
        unhandled.computeIfAbsent(key, any -> new BitSet()).set(log.size(), log.size() + count);
        IntStream.range(0, count).forEach(i -> log.add(key));
    }

    private void drain(Predicate<String> keys) {
        drain(keys, keys);
    }

    private void drain(Predicate<String> keys, Predicate<String> succeeds) {
        List<BitSet> awaited =
                unhandled.keySet().stream().filter(keys).map(unhandled::get).toList();
        stepUntil(() -> awaited.stream().allMatch(BitSet::isEmpty), succeeds);
    }

    private void stepUntil(BooleanSupplier isDone, Predicate<String> succeeds) {
        for (int steps = 0; !isDone.getAsBoolean(); steps++) {
            assertThat(steps).isLessThan(10_000);
            step(succeeds);
            checkpoint();
        }
    }

    private void step(Predicate<String> succeeds) {
        nowMs += 200;
        if (fairKeys != null) {
            fairKeys.advanceTo(nowMs);
        }
        boolean unusedIsCounted = cursor.setFairKeys(fairKeys, nowMs);
        long from = cursor.prefetchOffset(512);
        if (from >= 0 && from < log.size()) {
            cursor.read(from, rows(from, 256));
        }
        for (UnackedMessage each : cursor.missing(nowMs, Integer.MAX_VALUE, true)) {
            cursor.load(each, rows(each.pos, 1).get(0));
            each.isForeign &= each.dueMs > nowMs;
        }
        long refillOffset = cursor.refillOffset(true, nowMs);
        if (refillOffset != ParkedKeys.NONE) {
            cursor.refill(refillOffset, rows(refillOffset, 256), true, nowMs);
        }
        for (PartitionCursor.Delivery each : cursor.receive(
                512,
                nowMs,
                leaseMs,
                row -> true,
                perKeyMax == UNORDERED ? Ordering.NONE : Ordering.ALL,
                Math.abs(perKeyMax))) {
            if (succeeds.test(each.row().orderingGroup())) {
                BitSet offsets = unhandled.get(each.row().orderingGroup());
                int offset = (int) each.row().pos();
                assertThat(perKeyMax == UNORDERED || offsets.previousSetBit(offset - 1) < 0)
                        .as("in order")
                        .isTrue();
                offsets.clear(offset);
                cursor.ack(offset);
                handledCount++;
            } else if (failsAtOnce) {
                cursor.release(cursor.unacked(each.row().pos()), nowMs + leaseMs, each.attempt());
            }
        }
        var _ = cursor.isFull() && cursor.parkIfStalled(nowMs);
    }

    private void checkpoint() {
        PartitionCursor.PendingCheckpoint pending = cursor.nextCheckpoint(nowMs, 500);
        if (pending != null) {
            cursor.onCheckpointed(pending);
            stored = pending.checkpoint();
        }
    }

    private List<MessageRow> rows(long from, int countMax) {
        return LongStream.range(from, Math.min(log.size(), from + countMax))
                .mapToObj(pos -> new MessageRow(
                        pos,
                        "id",
                        0,
                        0,
                        Map.of(
                                PropertyNames.SHARDING_KEY,
                                log.get((int) pos),
                                "tenant",
                                log.get((int) pos).substring(0, 3),
                                "user",
                                log.get((int) pos)),
                        body))
                .toList();
    }
}
