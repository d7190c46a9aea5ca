package io.ternmq.client.lease;

import io.ternmq.engine.GroupMember.AckListener;
import java.util.Arrays;

/** The acknowledgements of one request, in arrays, so that adding one creates no object. Not thread-safe. */
final class PendingAcks {
    private PopHandle[] handles = new PopHandle[1];
    private long[] offsets = new long[1];
    private AckListener[] listeners = new AckListener[1];
    private int count;

    void add(PopHandle handle, long offset, AckListener listener) {
        if (count == offsets.length) {
            grow();
        }
        handles[count] = handle;
        offsets[count] = offset;
        listeners[count++] = listener;
    }

    private void grow() {
        handles = Arrays.copyOf(handles, 4 * count);
        offsets = Arrays.copyOf(offsets, 4 * count);
        listeners = Arrays.copyOf(listeners, 4 * count);
    }

    int count() {
        return count;
    }

    PopHandle handle(int index) {
        return handles[index];
    }

    long offset(int index) {
        return offsets[index];
    }

    AckListener listener(int index) {
        return listeners[index];
    }
}
