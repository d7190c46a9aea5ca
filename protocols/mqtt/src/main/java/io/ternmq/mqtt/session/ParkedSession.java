package io.ternmq.mqtt.session;

import io.ternmq.mqtt.legacy.SessionText;
import io.ternmq.mqtt.legacy.StoredFlightText;
import io.ternmq.pubsub.PubSub;
import java.util.List;

/**
 * An offline session that is only on disk. Stored as the line {@code POSITION SINCE_MS EXPIRES_MS ENTRY,… FLIGHT},
 * followed by the text of its row.
 *
 * @param position the log position from which {@link ParkedReference}s apply to the session
 * @param sinceMs no later than the time of that position
 * @param coversEntries whether no entry is older than {@code sinceMs} either. Stored as that number's plus sign, which
 *     version 0.6 ignores
 * @param entries the entries of its queue, in Base64; on resumption they are written to a new queue from offset 0
 * @param flight the client's progress in these entries
 */
record ParkedSession(
        long position,
        long sinceMs,
        boolean coversEntries,
        long expiresMs,
        List<String> entries,
        InFlightState flight,
        StoredSession row) {
    private static final int FIELDS = 5;

    static ParkedSession parse(String text) {
        int lineEnd = text.indexOf('\n');
        String[] fields = text.substring(0, lineEnd).split(" ", FIELDS);
        return new ParkedSession(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                fields[1].startsWith("+"),
                Long.parseLong(fields[2]),
                fields[3].isEmpty() ? List.of() : List.of(fields[3].split(",", -1)),
                InFlightState.of(new StoredFlightText().parse(List.of(), fields[4])),
                new SessionText().parse(List.of(), text.substring(lineEnd + 1)));
    }

    String text() {
        return position + (coversEntries ? " +" : " ") + sinceMs + " " + expiresMs + " " + String.join(",", entries)
                + " " + new StoredFlightText().format(flight.stored(0)) + "\n" + new SessionText().format(row);
    }

    /** Returns a copy that suffices to look up the session's references. */
    ParkedSession withoutQueue() {
        return new ParkedSession(position, sinceMs, coversEntries, expiresMs, List.of(), InFlightState.initial(), row);
    }

    ParkedSession with(List<String> newEntries) {
        return new ParkedSession(position, sinceMs, coversEntries, expiresMs, newEntries, flight, row);
    }

    List<String> filters() {
        return row.subscriptions().stream().map(SubscriptionOptions::filter).toList();
    }

    /** Returns the topic filters whose messages are queued while the client is offline. */
    List<String> queueingFilters() {
        return row.subscriptions().stream()
                .filter(options -> options.qos() > 0)
                .map(SubscriptionOptions::filter)
                .toList();
    }

    /** Returns when the session expires, which is later than {@link #expiresMs} during the hold after a restore. */
    long heldExpiresMs(PubSub pubSub) {
        return pubSub.expiresMs(sinceMs, expiresMs);
    }

    /** Returns a time before which none of its messages was queued. Thread-safe. */
    long waitingSinceMs(PubSub pubSub) {
        return coversEntries || entries.isEmpty() ? sinceMs : Math.min(sinceMs, QueueRetention.restoredSinceMs(pubSub));
    }
}
