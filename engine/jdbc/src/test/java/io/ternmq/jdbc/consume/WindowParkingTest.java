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
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class WindowParkingTest {
    private final List<String> log = new ArrayList<>();
    private final Map<String, BitSet> unhandled = new HashMap<>();
    private FairKeys fairKeys;
    private static final int UNORDERED = -1;

    private int perKeyMax = 64;
    private long leaseMs = 1_000;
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
        for (int steps = 0;
                unhandled.keySet().stream()
                        .anyMatch(keys.and(key -> !unhandled.get(key).isEmpty()));
                steps++) {
            assertThat(steps).isLessThan(10_000);
            step(keys);
            checkpoint();
        }
    }

    private void step(Predicate<String> succeeds) {
        nowMs += 200;
        boolean unusedIsCounted = cursor.setFairKeys(fairKeys, nowMs);
        long from = cursor.prefetchOffset(512);
        if (from >= 0 && from < log.size()) {
            cursor.read(from, rows(from, 256));
        }
        for (UnackedMessage each : cursor.missing(nowMs, Integer.MAX_VALUE, true)) {
            cursor.load(each, rows(each.pos, 1).get(0));
            each.isForeign &= each.dueMs > nowMs;
        }
        long refillOffset = cursor.refillOffset(nowMs);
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
            }
        }
        boolean unused = cursor.isFull() && cursor.parkIfStalled(nowMs);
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
