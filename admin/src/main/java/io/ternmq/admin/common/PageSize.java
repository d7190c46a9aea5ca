package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import java.util.List;
import java.util.Map;

/**
 * Limits the heap memory used by one page of messages. The first message always fits, whatever its size. Not
 * thread-safe.
 */
public final class PageSize {
    /** The limit on the total size of a page's bodies. The same limit applies separately to its properties. */
    private static final int BYTES_MAX = 4 * 1024 * 1024;

    /** The heap overhead per property: a map entry and two strings. It far exceeds the text of a short property. */
    private static final int PROPERTY_OVERHEAD_BYTES = 128;

    private long bodyBytes;
    private long propertyBytes;
    private int count;

    /** Checks the requested length of a list that is not paged, which has the same limit as a page. */
    public static void checkCount(int countMax) {
        if (countMax < 1 || countMax > Page.LIMIT_MAX) {
            throw AdminException.invalid("count: " + countMax + " (expected: 1.." + Page.LIMIT_MAX + ")");
        }
    }

    /** Returns the length to which bodies must be truncated so that this many never fill a page. */
    public static int bodyBytesEach(int countMax) {
        checkCount(countMax);
        return (BYTES_MAX - 1) / countMax;
    }

    /** Returns whether a list that is not paged has the greatest length, or over half of the greatest size. */
    public static boolean mayBeFull(List<MessageView> messages) {
        var size = new PageSize();
        messages.forEach(message -> size.add(message, message.body().length));
        return size.count >= Page.LIMIT_MAX || Math.max(size.bodyBytes, size.propertyBytes) > BYTES_MAX / 2;
    }

    /** Adds a message's size to the page's total, and returns whether the message fits into the page. */
    public boolean add(MessageView message, int messageBodyBytes) {
        bodyBytes += Math.max(0, messageBodyBytes);
        for (Map.Entry<String, String> property : message.properties().entrySet()) {
            propertyBytes += PROPERTY_OVERHEAD_BYTES
                    + property.getKey().length()
                    + property.getValue().length();
        }
        return ++count == 1 || (bodyBytes <= BYTES_MAX && propertyBytes <= BYTES_MAX);
    }

    /** Returns whether another whole page could be added without exceeding the limit by much. */
    public boolean isSmall() {
        return Math.max(bodyBytes, propertyBytes) < BYTES_MAX / 4;
    }

    public boolean isFull() {
        return bodyBytes >= BYTES_MAX || propertyBytes >= BYTES_MAX;
    }
}
