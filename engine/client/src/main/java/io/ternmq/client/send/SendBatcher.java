package io.ternmq.client.send;

import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.RequestBatcher;
import java.util.ArrayList;
import java.util.List;

/** Merges sends into one request if they go to the same partition and wait for the event loop at the same time. */
final class SendBatcher implements RequestBatcher {

    /** Well below the broker's limit, so that one batch does not delay other requests. */
    private static final int BYTES_MAX = 256 * 1024;

    private static final int COUNT_MAX = 1_024;
    private static final int INITIAL_CAPACITY = 16;

    private final SingleSend first;
    private List<SingleSend> all = List.of();
    private int bytes;

    SendBatcher(SingleSend first) {
        this.first = first;
        this.bytes = first.encoded().batchedBytes();
    }

    @Override
    public boolean add(Request request) {
        SingleSend more = (SingleSend) request;
        int moreBytes = more.encoded().batchedBytes();
        if (all.size() == COUNT_MAX
                || bytes + moreBytes > BYTES_MAX
                || more.encoded().sysFlag() != first.encoded().sysFlag()) {
            return false;
        }
        if (all.isEmpty()) {
            all = new ArrayList<>(INITIAL_CAPACITY);
            all.add(first);
        }
        all.add(more);
        bytes += moreBytes;
        return true;
    }

    @Override
    public Request close() {
        return all.isEmpty() ? first : new BatchSend(all, bytes);
    }
}
