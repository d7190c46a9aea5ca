package io.ternmq.client.lease;

import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestBatcher;
import java.util.ArrayList;
import java.util.List;

/**
 * Merges acknowledgements into one request if they belong to the same group and wait for the event loop at the same
 * time.
 */
final class AckBatcher implements RequestBatcher {

    private static final int COUNT_MAX = 1_024;
    /**
     * Limits the bitmap in a batched acknowledgement. The bitmap has one bit for each offset from the first offset of
     * the POP response to the offset of the acknowledged message.
     */
    private static final int BITS_MAX = 8_192;

    private final List<AckCall> all = new ArrayList<>();

    AckBatcher(AckCall first) {
        all.add(first);
    }

    @Override
    public boolean add(Request request) {
        AckCall more = (AckCall) request;
        if (all.size() == COUNT_MAX || !fits(more) || !fits(all.get(0))) {
            return false;
        }
        all.add(more);
        return true;
    }

    private static boolean fits(AckCall one) {
        long bit = one.handle().offset() - one.handle().startOffset();
        return bit >= 0 && bit < BITS_MAX;
    }

    @Override
    public boolean mayLinger() {
        return true;
    }

    @Override
    public Request close() {
        return all.size() == 1 ? all.get(0) : new BatchAckCall(all);
    }
}
