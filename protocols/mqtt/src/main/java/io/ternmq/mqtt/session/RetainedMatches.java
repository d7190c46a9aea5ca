package io.ternmq.mqtt.session;

import io.ternmq.node.pubsub.RetainedRef;
import java.util.List;
import java.util.Objects;

/** The retained messages still to be delivered to one subscription, in a compact form. Event loop only. */
final class RetainedMatches {
    /** The heap size of one match. */
    static final int MATCH_BYTES = Long.BYTES + Integer.BYTES;

    private final MqttSessionStore.Options options;
    private final long[] positions;
    private final int[] topicIds;
    private int next;

    /**
     * Takes a snapshot of the matches.
     *
     * @param topics topics that currently have a retained message; later messages reach the subscription as usual
     */
    RetainedMatches(RetainedIndex retainedIndex, List<String> topics, MqttSessionStore.Options options) {
        this.options = options;
        this.positions = new long[topics.size()];
        this.topicIds = new int[topics.size()];
        for (int i = 0; i < positions.length; i++) {
            RetainedRef entry = Objects.requireNonNull(retainedIndex.get(topics.get(i)));
            positions[i] = entry.location();
            topicIds[i] = entry.topicId();
        }
    }

    int qos() {
        return options.qos();
    }

    boolean isEmpty() {
        return next == positions.length;
    }

    /** Removes and returns up to {@code countMax} deliveries. */
    MqttDelivery[] poll(int countMax) {
        MqttDelivery[] portion = new MqttDelivery[Math.min(countMax, positions.length - next)];
        for (int i = 0; i < portion.length; i++, next++) {
            portion[i] = MqttDelivery.ofRetained(new RetainedRef(positions[next], topicIds[next]), options);
        }
        return portion;
    }

    /** Returns the heap size, which stays constant as matches are removed. */
    int heapBytes() {
        return MATCH_BYTES * positions.length;
    }
}
