package io.ternmq.protocol.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class OrderGateTest {

    private static final int QUEUES_MAX = 5;
    private static final int KEYS = 8;

    private record Stored(int queue, long offset, int key) {}

    /** A consumer takes any message that is the first of its key in its queue, and that the gate lets pass. */
    @Property(seed = "1", tries = 300)
    void eachKeyArrivesInOrderAndNothingIsStuck(@ForAll long seed) {
        var random = new Random(seed);
        long[] ends = new long[QUEUES_MAX];
        List<Stored> unacknowledged = new ArrayList<>();
        Fences fences = Fences.NONE;
        int queues = 1 + random.nextInt(QUEUES_MAX);
        for (int step = 0; step < 120 || !unacknowledged.isEmpty(); step++) {
            int action = step < 120 ? random.nextInt(20) : 19;
            if (action < 3) {
                queues = 1 + random.nextInt(QUEUES_MAX);
                var fence = new Fences.Fence(
                        fences.epoch() + 1, LongStream.of(ends).boxed().toList());
                IntToLongFunction firstOffsets = queue -> unacknowledged.stream()
                        .filter(each -> each.queue == queue)
                        .mapToLong(Stored::offset)
                        .min()
                        .orElse(ends[queue]);
                fences = Fences.parse(fences.with(fence, firstOffsets).toString());
            } else if (action < 14) {
                int key = random.nextInt(KEYS);
                unacknowledged.add(new Stored(key % queues, ends[key % queues]++, key));
            } else if (!unacknowledged.isEmpty()) {
                List<Stored> free = deliverable(unacknowledged, gate(fences, unacknowledged));
                Stored next = free.get(random.nextInt(free.size()));

                assertThat(unacknowledged.stream().filter(each -> each.key == next.key))
                        .first()
                        .isEqualTo(next);
                unacknowledged.remove(next);
            }
        }
    }

    private static OrderGate gate(Fences fences, List<Stored> unacknowledged) {
        return new OrderGate(
                fences,
                fences.all().stream()
                        .map(fence -> Unfinished.of(unacknowledged.stream()
                                .filter(each -> each.offset < fence.end(each.queue))
                                .map(each -> Unfinished.hash("k" + each.key))
                                .collect(Collectors.toSet())))
                        .toList());
    }

    private static List<Stored> deliverable(List<Stored> unacknowledged, OrderGate gate) {
        Set<List<Integer>> chains = new HashSet<>();
        return unacknowledged.stream()
                .filter(each -> chains.add(List.of(each.queue, each.key)))
                .filter(each -> !gate.holds(each.queue, each.offset, Unfinished.hash("k" + each.key)))
                .toList();
    }

    @Property(seed = "1", tries = 50)
    void aFenceIsKeptUntilTheMessagesBehindItAreDeleted(@ForAll long seed) {
        int changes = 1 + new Random(seed).nextInt(3 * Fences.COUNT_MAX);
        Fences fences = Fences.NONE;
        for (int epoch = 1; epoch <= changes; epoch++) {
            fences = fences.with(new Fences.Fence(epoch, List.of((long) epoch)), queue -> 0);
        }

        assertThat(fences.all()).hasSize(changes);
        assertThat(fences.problem() == null).isEqualTo(changes <= Fences.COUNT_MAX);
        assertThat(fences.with(new Fences.Fence(changes + 1, List.of(changes + 1L)), queue -> changes)
                        .all())
                .hasSize(2);
        assertThat(Fences.epoch(fences.toString())).isEqualTo(changes);
        assertThat(fences.since(1)).isEqualTo(fences.all().get(0));
        assertThat(fences.since(changes + 1)).isNull();
    }
}
