package io.ternmq.client.lease;

import io.ternmq.client.wire.Bundle;
import io.ternmq.client.wire.Request;
import java.util.ArrayList;
import java.util.List;

/** Merges the acknowledgements of one group that are queued for the event loop together into one request. */
final class AcknowledgeBundle implements Bundle {

    private static final int COUNT_MAX = 1_024;
    /** The bitmap needs one bit per offset from the start of the POP response to the acknowledged message. */
    private static final int BITS_MAX = 8_192;

    private final List<Acknowledge> all = new ArrayList<>();

    AcknowledgeBundle(Acknowledge first) {
        all.add(first);
    }

    @Override
    public boolean add(Request request) {
        Acknowledge more = (Acknowledge) request;
        if (all.size() == COUNT_MAX || !fits(more) || !fits(all.get(0))) {
            return false;
        }
        all.add(more);
        return true;
    }

    private static boolean fits(Acknowledge one) {
        long bit = one.handle().offset() - one.handle().startOffset();
        return bit >= 0 && bit < BITS_MAX;
    }

    @Override
    public boolean isPatient() {
        return true;
    }

    @Override
    public Request close() {
        return all.size() == 1 ? all.get(0) : new BatchAcknowledge(all);
    }
}
