package io.ternmq.client.wire;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The requests that await a response, with their deadlines. Confined to one event loop.
 *
 * <p>Responses usually arrive long before the deadline, so deadlines are not sorted. All requests are scanned when the
 * earliest deadline may have passed, which under steady traffic is once per timeout period.
 */
final class InFlightRequests {

    private static final long NEVER = Long.MAX_VALUE;

    private final Int2ObjectHashMap<Request> byOpaque = new Int2ObjectHashMap<>();
    /** A lower bound on all deadlines. */
    private long earliestDeadlineMs = NEVER;

    private int lastOpaque;
    private int longPollCount;

    boolean isEmpty() {
        return byOpaque.isEmpty();
    }

    boolean hasOnlyLongPolls() {
        return longPollCount == byOpaque.size();
    }

    int nextOpaque() {
        return ++lastOpaque;
    }

    void add(Request request, int opaque, long nowMs) {
        request.opaque(opaque);
        request.deadlineMs(nowMs + request.timeoutMs());
        earliestDeadlineMs = Math.min(earliestDeadlineMs, request.deadlineMs());
        byOpaque.put(opaque, request);
        longPollCount += request.isLongPoll() ? 1 : 0;
    }

    @Nullable
    Request remove(int opaque) {
        Request removed = byOpaque.remove(opaque);
        longPollCount -= removed != null && removed.isLongPoll() ? 1 : 0;
        return removed;
    }

    void expire(long nowMs, Consumer<Request> onExpired) {
        if (nowMs >= earliestDeadlineMs) {
            earliestDeadlineMs = NEVER;
            drainIf(request -> isExpired(request, nowMs), onExpired);
        }
    }

    private boolean isExpired(Request request, long nowMs) {
        if (request.deadlineMs() <= nowMs) {
            return true;
        }
        earliestDeadlineMs = Math.min(earliestDeadlineMs, request.deadlineMs());
        return false;
    }

    void drainIf(Predicate<Request> condition, Consumer<Request> each) {
        for (Request request : byOpaque.values().toArray(new Request[0])) {
            if (condition.test(request)) {
                remove(request.opaque());
                each.accept(request);
            }
        }
    }
}
