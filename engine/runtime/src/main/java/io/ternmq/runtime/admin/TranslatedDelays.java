package io.ternmq.runtime.admin;

import io.ternmq.DelayedQueue;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.common.DelayedScan;
import io.ternmq.runtime.message.Converters;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A topic's delayed messages through the admin interface. */
record TranslatedDelays(AdminCalls calls, Converters converters, String topic) implements DelayedQueue {

    /** Rejects an empty topic name, which the admin interface would read as "all topics". */
    TranslatedDelays {
        requirePresent("topic", topic);
    }

    @Override
    public List<Entry> next(int countMax) {
        return calls.read(admin -> entries(admin, DelayedScan.next(admin.timers(), topic, countMax)));
    }

    @Override
    public Optional<Entry> find(String id) {
        requirePresent("id", id);
        return calls.read(admin -> entries(admin, admin.timers().next(topic, id, 1))).stream()
                .findFirst();
    }

    private List<Entry> entries(ServerAdmin admin, TimerAdmin.Listing listing) {
        if (listing.messages().isEmpty() && !listing.complete()) {
            throw new UnsupportedException("delayed messages: too many to search for those of '" + topic
                    + "'; use TernMQ.recall to cancel one by its receipt");
        }
        return listing.messages().stream().map(timed -> entry(admin, timed)).toList();
    }

    @Override
    public Stream<Entry> all() {
        return AdminCalls.paged(page -> calls.read(
                admin -> DelayedScan.page(admin.timers(), topic, page).map(timed -> entry(admin, timed))));
    }

    private Entry entry(ServerAdmin admin, TimerAdmin.TimedMessage timed) {
        return new Entry(
                AdminValues.message(admin, topic, timed.message(), converters),
                timed.message().body().length < timed.message().bodyBytes(),
                timed.deliverAt(),
                timed.handle());
    }

    @Override
    public boolean move(Entry entry, Instant deliverAt) {
        return change(timers -> timers.move(entry.handle(), AdminValues.clamp(deliverAt)));
    }

    @Override
    public boolean cancel(Entry entry) {
        return change(timers -> timers.cancel(entry.handle()));
    }

    private boolean change(Consumer<TimerAdmin> change) {
        return calls.changeIfFound(admin -> {
                    change.accept(admin.timers());
                    return true;
                })
                .isPresent();
    }

    private static void requirePresent(String what, String value) {
        if (value.isEmpty()) {
            throw new IllegalArgumentException(what + ": '' (expected: not empty)");
        }
    }
}
