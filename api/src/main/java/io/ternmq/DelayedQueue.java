package io.ternmq;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The delayed messages of a topic that are not due yet. Thread-safe; throws the same exceptions as {@link Admin}. */
public interface DelayedQueue {

    /**
     * A message that waits for its delivery time.
     *
     * @param message the message; its partition and offset are not final
     * @param truncated whether the body is cut off, which happens beyond 4 KiB
     * @param deliverAt when it is due
     * @param handle identifies the message until it is rescheduled. Empty if a RocketMQ client sent the message with a
     *     delay level; such a message can be neither rescheduled nor cancelled
     */
    record Entry(ReceivedMessage message, boolean truncated, Instant deliverAt, String handle) {}

    /**
     * Lists the messages that are due next. A server or embedded queue first scans 50,000 delayed messages, counted
     * over all topics. If those do not fill the list, this method reads {@link #all}, which takes longer.
     *
     * @param countMax 1 to 1,000
     * @return the entries in the order of delivery; if it has {@code countMax}, there may be more
     */
    List<Entry> next(int countMax);

    /**
     * Lists all waiting messages. The stream reads them page by page. It has each message that waits during the whole
     * time at least once.
     *
     * @return the entries, in no particular order
     */
    default Stream<Entry> all() {
        throw new UnsupportedException("all: not supported by this implementation of DelayedQueue");
    }

    /**
     * Looks up a delayed message. A server or embedded queue scans at most 50,000, counted over all topics.
     *
     * @param id the id from the send receipt
     * @return the entry; empty if the message is not waiting
     * @throws UnsupportedException if that limit was reached before the message was found
     */
    Optional<Entry> find(String id);

    /**
     * Changes the delivery time. The change is atomic, and the sender's recall handle stays valid.
     *
     * @param entry a listed message
     * @param deliverAt the new time; a time in the past means immediately
     * @return false if the entry is no longer waiting
     */
    boolean move(Entry entry, Instant deliverAt);

    /**
     * Cancels a message.
     *
     * @param entry a listed message
     * @return false if the entry is no longer waiting
     */
    boolean cancel(Entry entry);
}
