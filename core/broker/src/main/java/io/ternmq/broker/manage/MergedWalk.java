package io.ternmq.broker.manage;

import io.ternmq.broker.command.RefusedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Goes through several queues together, in the order in which their messages were stored. One thread. */
final class MergedWalk {
    /** Bodies of a page take so much together, unless the first alone is larger. */
    static final int PAGE_BYTES_MAX = 4 * 1024 * 1024;

    private static final String SEPARATOR = ".";

    private final List<PartitionWalk> walks;
    private final boolean newestFirst;

    /** @param walks of different queues, all in that direction */
    MergedWalk(List<PartitionWalk> walks, boolean newestFirst) {
        this.walks = walks;
        this.newestFirst = newestFirst;
    }

    /** @return the next messages, at most so many; next is null when nothing more comes */
    Page<MessageView> page(int limit) {
        List<MessageView> found = take(limit);
        return new Page<>(found, walks.stream().allMatch(PartitionWalk::isOver) ? null : cursor());
    }

    /** @return the next messages, at most so many; fewer also when enough was looked at */
    List<MessageView> take(int limit) {
        List<MessageView> found = new ArrayList<>();
        long bytes = 0;
        PartitionWalk next = next();
        while (next != null && found.size() < limit) {
            MessageView message = next.peek();
            if (message == null || (bytes > 0 && bytes + next.bodyBytes(message) > PAGE_BYTES_MAX)) {
                break;
            }
            bytes += next.bodyBytes(message);
            found.add(next.take(message));
            next = next();
        }
        return found;
    }

    /** @return the walk that has the next message; null when none has, or it is not known as too much was looked at */
    private @Nullable PartitionWalk next() {
        PartitionWalk next = null;
        MessageView best = null;
        for (PartitionWalk walk : walks) {
            MessageView message = walk.peek();
            if (message == null && !walk.isOver()) {
                return null;
            }
            if (message != null && (best == null || isBefore(message, best))) {
                next = walk;
                best = message;
            }
        }
        return next;
    }

    private boolean isBefore(MessageView message, MessageView other) {
        int order = message.stored().compareTo(other.stored());
        return newestFirst ? order > 0 : order < 0;
    }

    /** @return with which {@link #positions} knows where each queue can be gone on with */
    String cursor() {
        return walks.stream()
                .map(walk -> walk.queueNo() + "-" + walk.position())
                .collect(Collectors.joining(SEPARATOR));
    }

    /** @return by queue, where a walk goes on; refuses what is no cursor */
    static Map<Integer, Long> positions(String cursor) {
        Map<Integer, Long> positions = new HashMap<>();
        for (String part : cursor.isEmpty() ? new String[0] : cursor.split("\\.", -1)) {
            int dash = part.indexOf('-');
            try {
                positions.put(
                        Integer.parseInt(part.substring(0, Math.max(0, dash))),
                        Long.parseLong(part.substring(dash + 1)));
            } catch (NumberFormatException e) {
                throw wrong(cursor);
            }
        }
        return positions;
    }

    private static RefusedException wrong(String cursor) {
        return Refuse.illegal("cursor: " + cursor + " (expected: what the page before gave as next)");
    }
}
