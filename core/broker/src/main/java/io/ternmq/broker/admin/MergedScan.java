package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.PageSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Merges the scans of several queues in store-time order. Not thread-safe. */
public final class MergedScan {
    private static final String SEPARATOR = ".";

    private final List<PartitionScan> scans;
    private final boolean newestFirst;

    /** @param scans scans of distinct queues, all in the same direction */
    MergedScan(List<PartitionScan> scans, boolean newestFirst) {
        this.scans = scans;
        this.newestFirst = newestFirst;
    }

    /** Returns the next page. Its cursor is null at the end. */
    Page<MessageView> page(int limit) {
        List<MessageView> found = take(limit);
        return new Page<>(found, scans.stream().allMatch(PartitionScan::isFinished) ? null : cursor());
    }

    /** Returns up to {@code limit} messages; fewer if the scan budget runs out. */
    List<MessageView> take(int limit) {
        List<MessageView> found = new ArrayList<>();
        PageSize size = new PageSize();
        PartitionScan next = next();
        while (next != null && found.size() < limit) {
            MessageView message = next.peek();
            if (message == null || !size.add(message, next.bodyBytes(message))) {
                break;
            }
            found.add(next.take(message));
            next = next();
        }
        return found;
    }

    /** Returns the scan that has the next message; null at the end or if the scan budget has run out. */
    private @Nullable PartitionScan next() {
        PartitionScan next = null;
        MessageView best = null;
        for (PartitionScan scan : scans) {
            MessageView message = scan.peek();
            if (message == null && !scan.isFinished()) {
                return null;
            }
            if (message != null && (best == null || isBefore(message, best))) {
                next = scan;
                best = message;
            }
        }
        return next;
    }

    private boolean isBefore(MessageView message, MessageView other) {
        int order = message.stored().compareTo(other.stored());
        return newestFirst ? order > 0 : order < 0;
    }

    String cursor() {
        return cursor(scans.stream().collect(Collectors.toMap(PartitionScan::queueNo, PartitionScan::position)));
    }

    /**
     * Encodes the scan position in each queue, keyed by queue number, as a cursor. {@link #positions} decodes the
     * cursor.
     */
    public static String cursor(Map<Integer, Long> positions) {
        return new TreeMap<>(positions)
                .entrySet().stream()
                        .map(queue -> queue.getKey() + "-" + queue.getValue())
                        .collect(Collectors.joining(SEPARATOR));
    }

    /** Decodes a cursor into positions by queue number, or throws if it is malformed. */
    public static Map<Integer, Long> positions(String cursor) {
        Map<Integer, Long> positions = new HashMap<>();
        for (String part : cursor.isEmpty() ? new String[0] : cursor.split("\\.", -1)) {
            int dash = part.indexOf('-');
            try {
                positions.put(
                        Integer.parseInt(part.substring(0, Math.max(0, dash))),
                        Long.parseLong(part.substring(dash + 1)));
            } catch (NumberFormatException e) {
                throw AdminException.invalidCursor(cursor);
            }
        }
        return positions;
    }
}
