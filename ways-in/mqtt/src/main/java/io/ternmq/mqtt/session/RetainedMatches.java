package io.ternmq.mqtt.session;

import java.util.List;
import java.util.Objects;

/** The retained messages that one subscription has yet to get, in a compact form. Event loop only. */
final class RetainedMatches {
    /** What one match takes on the heap. */
    static final int MATCH_BYTES = Long.BYTES + Integer.BYTES;

    private final SessionRows.Options options;
    private final long[] positions;
    private final int[] topicIds;
    private int next;

    /** @param topics each has a retained message now; what is published later reaches the subscription as usual */
    RetainedMatches(Retained retained, List<String> topics, SessionRows.Options options) {
        this.options = options;
        this.positions = new long[topics.size()];
        this.topicIds = new int[topics.size()];
        for (int i = 0; i < positions.length; i++) {
            Retained.Entry entry = Objects.requireNonNull(retained.get(topics.get(i)));
            positions[i] = entry.position();
            topicIds[i] = entry.topicId();
        }
    }

    int qos() {
        return options.qos();
    }

    boolean isEmpty() {
        return next == positions.length;
    }

    /** Removes up to that many. */
    Delivery[] take(int countMax) {
        Delivery[] portion = new Delivery[Math.min(countMax, positions.length - next)];
        for (int i = 0; i < portion.length; i++, next++) {
            portion[i] = Delivery.ofRetained(new Retained.Entry(positions[next], topicIds[next]), options);
        }
        return portion;
    }

    /** @return the same until it is discarded */
    int heapBytes() {
        return MATCH_BYTES * positions.length;
    }
}
