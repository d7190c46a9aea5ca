package io.ternmq.jdbc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.jdbc.consume.OfferRows.Offer;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.receive.Ordering;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Simulates one partition with an ordered base and an ordered lane. A map stands for the table of offers. */
class LaneRoutingTest {

    private static final int MESSAGES = 60;
    private static final long LEASE_MS = 1_000_000;

    private final List<MessageRow> log = new ArrayList<>();
    private final Map<Long, Offer> offers = new TreeMap<>();
    private final List<MessageRow> handled = new ArrayList<>();
    private PartitionCursor cursor;
    private boolean isOpen;
    private long nowMs;

    @Property(tries = 200, seed = "33")
    void eachMessageIsHandledOnceAndInOrderWhileLanesCloseWritesFailAndOwnersChange(@ForAll long seed) {
        Random random = new Random(seed);
        log.clear();
        offers.clear();
        handled.clear();
        for (int pos = 0; pos < MESSAGES; pos++) {
            String lane = List.of("", "blue", "blue", "green").get(random.nextInt(4));
            log.add(new MessageRow(
                    pos,
                    "id",
                    0,
                    0,
                    Map.of(PropertyNames.SHARDING_KEY, "k" + random.nextInt(3), PropertyNames.LANE, lane),
                    new byte[1]));
        }
        cursor = new PartitionCursor(new ClaimCheckpoint(1, 1, 1, 0, 0, ""), 0, MESSAGES, nowMs);

        for (int step = 0; step < 20_000 && cursor.committed() < MESSAGES; step++) {
            nowMs += 100;
            switch (random.nextInt(12)) {
                case 0 -> isOpen = !isOpen;
                case 1 -> cursor = new PartitionCursor(cursor.finalCheckpoint().checkpoint(), 0, MESSAGES, nowMs);
                case 2, 3 -> load();
                case 4, 5, 6 -> route(random);
                case 7, 8 -> receiveInBase(random);
                default -> receiveInLane(random);
            }
        }

        assertThat(cursor.committed()).isEqualTo(MESSAGES);
        assertThat(byOrderingGroup(handled)).isEqualTo(byOrderingGroup(log));
    }

    @Test
    void aMessageThatWaitedForAnotherFilterGoesToALaneThatHasOpenedMeanwhile() {
        cursor = new PartitionCursor(new ClaimCheckpoint(1, 1, 1, 0, 0, ""), 0, 1, nowMs);
        cursor.read(0, List.of(new MessageRow(0, "id", 0, 0, Map.of(PropertyNames.LANE, "blue"), new byte[1])));
        Optional.ofNullable(cursor.nextCheckpoint(nowMs, 0)).ifPresent(cursor::onCheckpointed);
        cursor.setWantedElsewhere(row -> true);
        assertThat(receiveNothingAndRoute(Map.of())).isEmpty();
        assertThat(receiveNothingAndRoute(Map.of())).isEmpty();

        cursor.setWantedElsewhere(row -> false);

        assertThat(receiveNothingAndRoute(Map.of("blue", Ordering.NONE)))
                .extracting(Offer::lane)
                .containsExactly("blue");
    }

    private List<Offer> receiveNothingAndRoute(Map<String, Ordering> open) {
        assertThat(cursor.receive(1, nowMs, LEASE_MS, row -> false, Ordering.NONE, 1))
                .isEmpty();
        var routing = new LaneRouting(open, row -> "", List.of(), nowMs);
        routing.route(cursor, cursor.window());
        return routing.added;
    }

    private static Map<String, List<Long>> byOrderingGroup(List<MessageRow> rows) {
        return rows.stream()
                .collect(Collectors.groupingBy(
                        MessageRow::orderingGroup, Collectors.mapping(MessageRow::pos, Collectors.toList())));
    }

    private void load() {
        int from = (int) cursor.prefetchOffset(MESSAGES);
        if (from >= 0 && from < MESSAGES) {
            cursor.read(from, log.subList(from, Math.min(MESSAGES, from + 7)));
        }
        Optional.ofNullable(cursor.nextCheckpoint(nowMs, 0)).ifPresent(cursor::onCheckpointed);
        for (UnackedMessage each : cursor.missing(nowMs, 10, true)) {
            cursor.load(each, log.get((int) each.pos));
            each.isForeign &= each.dueMs > nowMs;
        }
    }

    private void route(Random random) {
        if (isOpen) {
            cursor.advanceForLanes(LaneRouting.ROUTED_MAX, nowMs);
        }
        LaneRouting routing = new LaneRouting(
                isOpen ? Map.of("blue", Ordering.ALL) : Map.of(), row -> "", List.copyOf(offers.values()), nowMs);
        routing.route(cursor, cursor.window());
        if (random.nextBoolean()) {
            receiveInLane(random); // between the pass's read and its writes
        }
        if (random.nextInt(4) > 0) {
            routing.removed.forEach(offer -> offers.remove(offer.pos(), offer));
            if (random.nextInt(4) > 0) {
                routing.added.forEach(offer -> offers.putIfAbsent(offer.pos(), offer));
            }
        }
    }

    private void receiveInBase(Random random) {
        List<PartitionCursor.Delivery> batch = cursor.receive(2, nowMs, LEASE_MS, row -> true, Ordering.ALL, 0);
        boolean fails = random.nextInt(4) == 0;
        for (PartitionCursor.Delivery each : batch) {
            if (fails) {
                cursor.release(cursor.unacked(each.row().pos()), nowMs + 500, each.attempt());
            } else {
                handled.add(each.row());
                cursor.ack(each.row().pos());
            }
        }
    }

    /** Also while the lane counts as closed, as a consumer does that has missed its heartbeats. */
    private void receiveInLane(Random random) {
        offers.values().stream()
                .filter(offer -> offer.untilMs() <= nowMs)
                .findFirst()
                .ifPresent(offer -> {
                    MessageRow row = log.get((int) offer.pos());
                    assertThat(row.lane()).isEqualTo("blue");
                    boolean fails = random.nextInt(4) == 0;
                    offers.put(
                            offer.pos(),
                            new Offer(
                                    1, offer.pos(), "blue", offer.attempt() + 1, fails ? nowMs + 500 : LateAcks.ACKED));
                    if (!fails) {
                        handled.add(row);
                    }
                });
    }
}
