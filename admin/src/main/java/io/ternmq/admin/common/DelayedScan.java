package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TimerAdmin.TimedMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Pages through all delayed messages of a topic, however many other topics have. */
public final class DelayedScan {
    private static final int BODY_BYTES_MAX = 4 * 1024;

    /** Bounds the work for one page, which may therefore be short or empty before the last. */
    private static final int READS_PER_PAGE_MAX = 64;

    private DelayedScan() {}

    /**
     * Returns messages as {@link TimerAdmin#pending} does, with bodies truncated to 4 KiB.
     *
     * @param topic empty for all
     */
    public static Page<TimedMessage> page(TimerAdmin timers, String topic, Page.Request request) {
        List<TimedMessage> found = new ArrayList<>();
        var size = new PageSize();
        String next = request.after();
        for (int i = 0;
                i < READS_PER_PAGE_MAX && next != null && found.size() < request.limit() && !size.isFull();
                i++) {
            Page<TimedMessage> part = whole(timers, topic, new Page.Request(next, request.limit() - found.size()));
            for (TimedMessage timed : part.items()) {
                var shown = timed.message().truncatedTo(BODY_BYTES_MAX);
                var _ = size.add(shown, shown.body().length);
                found.add(new TimedMessage(timed.handle(), timed.topic(), timed.deliverAt(), shown));
            }
            next = part.next();
        }
        return new Page<>(found, next);
    }

    /** Keeps the messages that have the text as their id, or as one of their keys. */
    public static Page<TimedMessage> matching(Page<TimedMessage> page, String text) {
        var criterion = new SearchRules.Criterion(text, true, true);
        return new Page<>(
                page.items().stream()
                        .filter(timed -> criterion.matches(
                                timed.message().id(), timed.message().key(), null))
                        .toList(),
                page.next());
    }

    /** Calls {@link TimerAdmin#pendingOf}, or filters the messages of all topics if the server is older than 0.6. */
    public static Page<TimedMessage> whole(TimerAdmin timers, String topic, Page.Request request) {
        if (topic.isEmpty()) {
            return timers.pending(request);
        }
        try {
            return timers.pendingOf(topic, request);
        } catch (AdminException rejection) {
            if (!rejection.isUnsupported()) {
                throw rejection;
            }
        }
        Page<TimedMessage> all = timers.pending(request);
        return new Page<>(
                all.items().stream()
                        .filter(timed -> timed.topic().equals(topic))
                        .toList(),
                all.next());
    }

    /** Like {@link TimerAdmin#next}, but scans on if the messages of other topics have used up its limit. */
    public static TimerAdmin.Listing next(TimerAdmin timers, String topic, int countMax) {
        TimerAdmin.Listing first = timers.next(topic, "", countMax);
        if (topic.isEmpty() || first.complete() || first.messages().size() >= countMax) {
            return first;
        }
        try {
            return new TimerAdmin.Listing(earliest(timers, topic, countMax), true);
        } catch (AdminException rejection) {
            if (rejection.isTransient()) {
                throw rejection;
            }
            return first; // before version 0.5, a server scans neither several shards nor for a user without a role
        }
    }

    private static List<TimedMessage> earliest(TimerAdmin timers, String topic, int countMax) {
        var earliest = new TreeSet<>(Comparator.comparing(TimedMessage::deliverAt)
                .thenComparing(TimedMessage::handle)
                .thenComparing(timed -> timed.message().id()));
        for (String cursor = ""; cursor != null; ) {
            Page<TimedMessage> page = page(timers, topic, new Page.Request(cursor, Page.LIMIT_MAX));
            earliest.addAll(page.items());
            while (earliest.size() > countMax) {
                earliest.pollLast();
            }
            cursor = page.next();
        }
        return List.copyOf(earliest);
    }
}
