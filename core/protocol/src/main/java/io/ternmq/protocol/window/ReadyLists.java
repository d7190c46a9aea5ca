package io.ternmq.protocol.window;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A window's deliverable messages, in one FIFO list for each audience. The messages themselves hold the links. */
final class ReadyLists<M extends WindowEntry<M>> {

    private final Map<Object, ReadyList<M>> byAudience = new LinkedHashMap<>();

    static final class ReadyList<M> {
        private final Object audience;
        private @Nullable M first;
        private @Nullable M last;

        private ReadyList(Object audience) {
            this.audience = audience;
        }
    }

    void add(M message) {
        ReadyList<M> list = byAudience.computeIfAbsent(message.audience(), ReadyList::new);
        message.list = list;
        link(list, list.last, message);
        link(list, message, null);
    }

    void remove(M message) {
        ReadyList<M> list = Objects.requireNonNull(message.list);
        link(list, message.previous, message.next);
        message.list = null;
        message.previous = null;
        message.next = null;
        if (list.first == null) {
            byAudience.remove(list.audience);
        }
    }

    private void link(ReadyList<M> list, @Nullable M before, @Nullable M after) {
        if (before == null) {
            list.first = after;
        } else {
            before.next = after;
        }
        if (after == null) {
            list.last = before;
        } else {
            after.previous = before;
        }
    }

    @Nullable
    M next(Predicate<M> isWanted) {
        M next = null;
        for (ReadyList<M> list : byAudience.values()) {
            M first = Objects.requireNonNull(list.first);
            if (isWanted.test(first) && (next == null || first.offset() < next.offset())) {
                next = first;
            }
        }
        return next;
    }

    int audienceCount() {
        return byAudience.size();
    }
}
