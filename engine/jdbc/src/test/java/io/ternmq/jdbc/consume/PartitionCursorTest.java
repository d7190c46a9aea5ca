package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PartitionCursorTest {

    private static final long LEASE_MS = 30_000;

    private long nowMs = 1_000_000;

    @Test
    void handsOutWhatWasReadOnceItsMarkIsNoted() {
        PartitionCursor partitionCursor = begun(4);
        assertThat(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1))
                .isEmpty();
        assertThat(partitionCursor.isAtLimit()).isTrue();

        note(partitionCursor);
        assertThat(positions(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1)))
                .containsExactly(0L, 1L, 2L, 3L);
        assertThat(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1))
                .isEmpty();
    }

    @Test
    void isDoneUpToTheFirstThatIsNot() {
        PartitionCursor partitionCursor = noted(4);
        List<PartitionCursor.Delivery> taken =
                partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1);
        partitionCursor.ack(taken.get(1).row().pos());
        partitionCursor.ack(taken.get(2).row().pos());
        assertThat(partitionCursor.committed()).isZero();
        partitionCursor.ack(taken.get(0).row().pos());
        assertThat(partitionCursor.committed()).isEqualTo(3);
    }

    @Test
    void redeliversMessagesWhoseLeasesExpired() {
        PartitionCursor partitionCursor = noted(1);
        PartitionCursor.Delivery first = partitionCursor
                .receive(1, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1)
                .get(0);
        nowMs += LEASE_MS;
        PartitionCursor.Delivery second = partitionCursor
                .receive(1, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1)
                .get(0);
        assertThat(second.attempt()).isEqualTo(2);
        assertThat(partitionCursor.held(0, first.lease())).as("who is late").isNull();
        assertThat(partitionCursor.held(0, second.lease())).isNotNull();
    }

    @Test
    void countsFilteredMessagesAsConsumed() {
        PartitionCursor partitionCursor = noted(3);
        assertThat(positions(partitionCursor.receive(8, nowMs, LEASE_MS, row -> row.pos() == 2, Ordering.NONE, 1)))
                .containsExactly(2L);
        assertThat(partitionCursor.committed()).isEqualTo(2);
    }

    @Test
    void aFailureHoldsUpItsOrderingGroupOnly() {
        PartitionCursor partitionCursor = noted("a", "a", "b", "a", "b");
        List<PartitionCursor.Delivery> ofA =
                partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0);
        assertThat(positions(ofA)).containsExactly(0L, 1L, 3L);
        assertThat(positions(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0)))
                .containsExactly(2L, 4L);

        partitionCursor.release(partitionCursor.unacked(0), nowMs + 1_000, 1);
        partitionCursor.release(partitionCursor.unacked(1), 0, 0);
        partitionCursor.release(partitionCursor.unacked(3), 0, 0);
        assertThat(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0))
                .isEmpty();
        nowMs += 1_000;
        assertThat(positions(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0)))
                .containsExactly(0L, 1L, 3L);
    }

    @Test
    void takeoverAfterACrashWaitsForPossibleLeases() {
        PartitionCursor crashed = noted(6);
        crashed.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1);
        ClaimCheckpoint last = note(crashed); // 0 and 1 are in hand, nothing else was handed out by then
        crashed.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1);

        PartitionCursor next = new PartitionCursor(last, 0, 6, nowMs);
        assertThat(next.committed()).isZero();
        assertThat(next.missing(nowMs, 10, false)).isEmpty();
        assertThat(next.prefetchOffset(100)).isEqualTo(6);
        assertThat(next.missing(nowMs + LEASE_MS, 10, false)).hasSize(6);
    }

    @Test
    void theFilterAppliesToMessagesInheritedFromACrashedOwner() {
        PartitionCursor next = new PartitionCursor(note(begun(2)), 0, 2, nowMs);
        for (UnackedMessage each : next.missing(nowMs, 10, false)) {
            next.load(each, rows(each.pos, "").get(0));
            each.isForeign = false;
        }

        assertThat(positions(next.receive(8, nowMs, LEASE_MS, row -> row.pos() == 1, Ordering.NONE, 1)))
                .containsExactly(1L);
        assertThat(next.committed()).isOne();
    }

    @Test
    void aRetryIsDueAlthoughALaterMessageOfItsOrderingGroupWaits() {
        PartitionCursor cursor = noted("a", "a");
        cursor.receive(1, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0);
        cursor.release(cursor.unacked(0), nowMs + 50, 1);

        assertThat(cursor.receive(1, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 0))
                .isEmpty();
        assertThat(cursor.nextDueMs(nowMs)).isEqualTo(nowMs + 50);
    }

    @Test
    void messagesThatArriveAfterACrashDoNotWaitForALease() {
        PartitionCursor crashed = begun(2);
        assertThat(crashed.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1))
                .isEmpty();
        ClaimCheckpoint last = note(crashed);
        assertThat(crashed.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1))
                .hasSize(2);

        PartitionCursor next = new PartitionCursor(last, 0, 100, nowMs);
        assertThat(next.prefetchOffset(100)).isEqualTo(2);
        assertThat(next.missing(nowMs + LEASE_MS - 1, 10, false)).isEmpty();
        assertThat(next.missing(nowMs + LEASE_MS, 10, false)).hasSize(2);
    }

    @Test
    void theMarkOfABusyPartitionRunsAheadUntilTheTrafficStops() {
        PartitionCursor partitionCursor = noted(200);
        partitionCursor.receive(200, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1);
        nowMs += 1_000;
        assertThat(note(partitionCursor).limit()).isEqualTo(300);
        nowMs += 1_000;
        assertThat(note(partitionCursor).limit()).isEqualTo(200);
        assertThat(partitionCursor.nextCheckpoint(nowMs, 500)).isNull();
    }

    @Property(tries = 100, seed = "30")
    void nothingIsDeliveredBeyondTheStoredMark(@ForAll long seed) {
        Random random = new Random(seed);
        PartitionCursor partitionCursor = begun(0);
        PartitionCursor.PendingCheckpoint storing = null;
        long storedMark = 0;
        for (int step = 0; step < 200; step++) {
            nowMs += random.nextInt(300);
            long from = partitionCursor.prefetchOffset(512);
            if (from >= 0 && random.nextInt(4) == 0) {
                partitionCursor.read(from, rows(from, new String[1 + random.nextInt(60)]));
            }
            if (storing == null) {
                storing = partitionCursor.nextCheckpoint(nowMs, 500);
                storedMark = storing == null
                        ? storedMark
                        : Math.min(storedMark, storing.checkpoint().limit());
            } else if (random.nextBoolean()) {
                storedMark = storing.checkpoint().limit();
                partitionCursor.onCheckpointed(storing);
                storing = null;
            }
            for (PartitionCursor.Delivery each : partitionCursor.receive(
                    random.nextInt(30), nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1)) {
                assertThat(each.row().pos()).isLessThan(storedMark);
                partitionCursor.ack(each.row().pos());
            }
        }
        assertThat(partitionCursor.committed()).isPositive();
    }

    @Test
    void handoverResumesImmediately() {
        PartitionCursor giving = noted(6);
        List<PartitionCursor.Delivery> taken =
                giving.receive(3, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1);
        giving.ack(taken.get(0).row().pos());
        giving.ack(taken.get(2).row().pos());

        PartitionCursor next = new PartitionCursor(giving.finalCheckpoint().checkpoint(), 0, 6, nowMs);
        assertThat(next.committed()).isEqualTo(1);
        assertThat(next.prefetchOffset(100)).isEqualTo(3);
        assertThat(next.missing(nowMs, 10, false)).isEmpty();
        assertThat(next.missing(nowMs + LEASE_MS, 10, false))
                .extracting(message -> message.pos)
                .containsExactly(1L);
    }

    @Property(tries = 200, seed = "1")
    void orderedReceivesGetTheFirstMessagesOfEveryFreeOrderingGroup(@ForAll long seed) {
        Random random = new Random(seed);
        String[] keys = random.ints(60, 0, 5).mapToObj(key -> "k" + key).toArray(String[]::new);
        PartitionCursor cursor = noted(keys);
        Set<Long> open = new TreeSet<>(LongStream.range(0, keys.length).boxed().toList());
        Set<Long> leased = new TreeSet<>();
        while (!open.isEmpty()) {
            int perKeyMax = 1 + random.nextInt(4);
            Map<String, Integer> room = new HashMap<>();
            List<Long> allowed = new ArrayList<>();
            int countMax = 1 + random.nextInt(12);
            for (long pos : open) {
                int left = leased.contains(pos) ? 0 : room.getOrDefault(keys[(int) pos], perKeyMax);
                room.put(keys[(int) pos], left - 1);
                if (left > 0) {
                    allowed.add(pos);
                }
            }

            List<Long> received = positions(
                    cursor.receive(countMax, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, perKeyMax));

            assertThat(received).isSorted().isSubsetOf(allowed).hasSizeLessThanOrEqualTo(countMax);
            allowed.stream()
                    .collect(Collectors.groupingBy(pos -> keys[pos.intValue()]))
                    .values()
                    .forEach(ofKey -> {
                        List<Long> run =
                                received.stream().filter(ofKey::contains).toList();
                        assertThat(run)
                                .isEqualTo(ofKey.subList(0, Math.max(run.size(), received.size() < countMax ? 1 : 0)));
                    });
            leased.addAll(received);
            for (long pos : List.copyOf(leased)) {
                int outcome = random.nextInt(3);
                if (outcome == 0) {
                    cursor.ack(pos);
                    open.remove(pos);
                    leased.remove(pos);
                } else if (outcome == 1) {
                    cursor.release(cursor.unacked(pos), 0, 0);
                    leased.remove(pos);
                }
            }
        }
    }

    @Test
    void aMessageThatWasOnlyReadAheadIsNoSuspectAfterAHandOver() {
        PartitionCursor giving = noted("a", "a");
        giving.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 1);
        giving.ack(0);
        PartitionCursor taking = new PartitionCursor(giving.finalCheckpoint().checkpoint(), 0, 2, nowMs);
        taking.load(taking.unacked(1), rows(1, "a").get(0));
        taking.unacked(1).isForeign = false;

        assertThat(taking.receive(2, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.ALL, 1))
                .extracting(PartitionCursor.Delivery::hasExpired)
                .containsExactly(false);
    }

    @Test
    void aFailoverThatLostCommitsPutsItAtTheEnd() {
        PartitionCursor next =
                new PartitionCursor(new ClaimCheckpoint(1, 1, 1, 90, 400, "95/60000 90+2@5*1"), 0, 50, nowMs);
        assertThat(next.committed()).isEqualTo(50);
        assertThat(next.prefetchOffset(100)).isEqualTo(50);
    }

    @Test
    void skipsMessagesDeletedByRetention() {
        PartitionCursor partitionCursor = begun(0);
        partitionCursor.read(0, rows(7, "", ""));
        note(partitionCursor);
        assertThat(positions(partitionCursor.receive(8, nowMs, LEASE_MS, PartitionCursorTest::all, Ordering.NONE, 1)))
                .containsExactly(7L, 8L);
    }

    private static boolean all(MessageRow row) {
        return true;
    }

    private PartitionCursor begun(int count) {
        PartitionCursor partitionCursor = new PartitionCursor(new ClaimCheckpoint(1, 1, 1, 0, 0, ""), 0, 0, nowMs);
        if (count > 0) {
            partitionCursor.read(0, rows(0, new String[count]));
        }
        return partitionCursor;
    }

    private PartitionCursor noted(int count) {
        return noted(new String[count]);
    }

    private PartitionCursor noted(String... orderingGroups) {
        PartitionCursor partitionCursor = begun(0);
        partitionCursor.read(0, rows(0, orderingGroups));
        note(partitionCursor);
        return partitionCursor;
    }

    private ClaimCheckpoint note(PartitionCursor partitionCursor) {
        PartitionCursor.PendingCheckpoint pendingCheckpoint = partitionCursor.nextCheckpoint(nowMs, 500);
        partitionCursor.onCheckpointed(pendingCheckpoint);
        return pendingCheckpoint.checkpoint();
    }

    private static List<MessageRow> rows(long from, String... orderingGroups) {
        List<MessageRow> rows = new ArrayList<>();
        for (String group : orderingGroups) {
            Map<String, String> properties = group == null ? Map.of() : Map.of(PropertyNames.SHARDING_KEY, group);
            rows.add(new MessageRow(from + rows.size(), "id", 0, 0, properties, new byte[1]));
        }
        return rows;
    }

    private static List<Long> positions(List<PartitionCursor.Delivery> taken) {
        return taken.stream().map(each -> each.row().pos()).toList();
    }
}
