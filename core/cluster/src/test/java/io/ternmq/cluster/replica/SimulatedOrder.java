package io.ternmq.cluster.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * Stands for Ratis in simulated lives: it only orders. A majority has every batch that is ordered here, so nothing of it is lost; who leads
 * changes by chance, also in the middle of a batch, which then is ordered or not.
 */
final class SimulatedOrder {
    private static final int NOBODY = -1;

    private final Random random;
    private final List<Ordered> batches = new ArrayList<>();
    private long term;
    private int leader = NOBODY;

    /** A batch in the order; its place in the list is its index. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Ordered(long term, byte[] frame) {}

    SimulatedOrder(Random random) {
        this.random = random;
    }

    int leader() {
        return leader;
    }

    long lastIndex() {
        return batches.size() - 1L;
    }

    /** A node comes to lead. It is told once it was told of all batches. */
    void elect(int node) {
        term++;
        leader = node;
    }

    long term() {
        return term;
    }

    /** Whoever leads does not any more. */
    void depose() {
        leader = NOBODY;
    }

    /** @return whether the proposal is committed at once; else the node that made it has lost the lead */
    boolean propose(int node, byte[] frame) {
        if (node != leader) {
            return false;
        }
        int chance = random.nextInt(40);
        if (chance > 2) {
            batches.add(new Ordered(term, frame));
            return true;
        }
        leader = NOBODY;
        if (chance == 1) {
            batches.add(new Ordered(term, frame)); // the next leader has it, too
        } else if (chance == 2) {
            term++;
            batches.add(new Ordered(term, frame)); // the same node won again before it was ordered: all pass it over
        }
        return false;
    }

    /** Tells a replica of the next batches. @return up to where */
    long tell(Replica replica, long toldIndex, long lastIndex) {
        try {
            for (long index = toldIndex + 1; index <= lastIndex; index++) {
                Ordered batch = batches.get((int) index);
                replica.applied(batch.term(), index, batch.frame().clone());
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return Math.max(toldIndex, lastIndex);
    }
}
