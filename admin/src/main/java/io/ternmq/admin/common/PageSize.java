package io.ternmq.admin.common;

import io.ternmq.admin.MessageView;
import java.util.Map;

/** Bounds the heap that a list of messages takes. Its first message may exceed the limits. Not thread-safe. */
public final class PageSize {
    /** The limit on the bodies, and separately on the properties. */
    private static final int BYTES_MAX = 4 * 1024 * 1024;

    /** The heap of a map entry and two strings, which is much larger than a short property's text. */
    private static final int PROPERTY_OVERHEAD_BYTES = 128;

    private long bodyBytes;
    private long propertyBytes;
    private int count;

    /** Adds a message with a body of this size to the total, and returns whether it fits into the list. */
    public boolean add(MessageView message, int messageBodyBytes) {
        bodyBytes += Math.max(0, messageBodyBytes);
        for (Map.Entry<String, String> property : message.properties().entrySet()) {
            propertyBytes += PROPERTY_OVERHEAD_BYTES
                    + property.getKey().length()
                    + property.getValue().length();
        }
        return ++count == 1 || (bodyBytes <= BYTES_MAX && propertyBytes <= BYTES_MAX);
    }

    public boolean isFull() {
        return bodyBytes >= BYTES_MAX || propertyBytes >= BYTES_MAX;
    }
}
