package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.UnavailableException;
import io.ternmq.engine.OutgoingMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished asynchronous sends with one topic and key. They are pipelined until one fails. Then new sends are held
 * back, those in flight are awaited, and all are sent again in their order. Thread-safe; sends are called outside the
 * lock.
 */
final class KeySequence implements SendGate.PendingRetry {

    /** @param key the ordering group, or else the first key */
    record Key(String topic, String key) {

        static Key of(Message message) {
            return new Key(message.topic(), OutgoingMessage.routingKey(message));
        }
    }

    /** A send's place in the sequence. */
    static final class Place {

        private final SendAttempts<?> send;
        private final KeySequence sequence;

        /** Whether a later message may be stored, so that storing this one now would reorder them. */
        private boolean isOvertaken;

        private Place(SendAttempts<?> send, KeySequence sequence) {
            this.send = send;
            this.sequence = sequence;
        }

        void retryAfter(Duration backOff) {
            sequence.onFailed(backOff, false);
        }

        /** Like {@link #retryAfter}, for a send that was rejected because the topic's partition count has changed. */
        void redirectAfter(Duration backOff) {
            sequence.onFailed(backOff, true);
        }

        /**
         * Returns the partitions to choose among. The sends in flight share them, because a send with a newer route
         * would overtake an earlier one that is rejected for its route.
         */
        List<Partition> route(List<Partition> writable) {
            return sequence.route(writable);
        }

        void leave(boolean mayBeStored) {
            sequence.onFinished(this, mayBeStored);
        }
    }

    private final SendGate gate;
    private final Key key;

    /** The sends that are in flight or have failed, in order. All precede those in {@link #held}. */
    private final Deque<Place> sent = new ArrayDeque<>(2);

    private final Deque<Place> held = new ArrayDeque<>(0);
    private int inFlightCount;

    /** Set from a failure until its retry. */
    private @Nullable Duration backOff;

    private boolean isRetryScheduled;
    private boolean isResending;
    private boolean isRetired;
    private @Nullable List<Partition> route;
    /**
     * Whether the next resend starts with a single send. While a partition count changes, the server rejects sends until
     * some moment, and would store a pipelined send that follows a rejected one.
     */
    private boolean needsProbe;

    private boolean isProbing;

    KeySequence(SendGate gate, Key key) {
        this.gate = gate;
        this.key = key;
    }

    /**
     * Starts a send, or holds it back.
     *
     * @return false if this sequence has ended, so that the send needs a new one
     * @throws io.ternmq.BusyException if too many sends are held back
     */
    boolean add(SendAttempts<?> send) {
        Place place = new Place(send, this);
        synchronized (this) {
            if (isRetired) {
                return false;
            }
            if (backOff != null || isResending || isProbing) {
                gate.requireRoomToHold();
                gate.countHeld(1);
                send.placeAt(place);
                held.add(place);
                return true;
            }
            send.placeAt(place);
            sent.add(place);
            inFlightCount++;
        }
        send.enter();
        return true;
    }

    /** Called for a send with the same key that does not wait for its turn. */
    synchronized void overtake() {
        sent.forEach(place -> place.isOvertaken = true);
        held.forEach(place -> place.isOvertaken = true);
    }

    private synchronized List<Partition> route(List<Partition> writable) {
        if (route == null || sent.size() == 1) {
            route = writable;
        }
        return route;
    }

    private void onFailed(Duration delay, boolean isRedirect) {
        synchronized (this) {
            needsProbe |= isRedirect || isProbing;
            inFlightCount--;
            backOff = backOff == null ? delay : backOff;
        }
        proceed();
    }

    private void onFinished(Place finished, boolean mayBeStored) {
        synchronized (this) {
            inFlightCount--;
            if (isProbing) { // the held sends follow; after a probe that gave up, the first of them is the next probe
                isProbing = false;
                needsProbe = !mayBeStored;
                backOff = held.isEmpty() ? null : Duration.ZERO;
            }
            for (Iterator<Place> places = sent.iterator(); places.hasNext(); ) {
                Place place = places.next();
                if (place == finished) {
                    places.remove();
                    break;
                }
                place.isOvertaken |= mayBeStored;
            }
        }
        proceed();
    }

    private void proceed() {
        Duration delay;
        synchronized (this) {
            if (inFlightCount > 0 || isRetryScheduled || isResending) {
                return;
            }
            delay = backOff;
            if (delay == null) {
                isRetired = true;
                gate.remove(key, this);
                return;
            }
            isRetryScheduled = true;
        }
        if (delay.isZero()) {
            retry();
        } else if (!gate.scheduleRetry(this, delay)) {
            fail(new UnavailableException("the send cannot be retried: the queue is closed, or too many sends wait"));
        }
    }

    @Override
    public void retry() {
        gate.engine().callbacks().execute(this::resend);
    }

    private void resend() {
        synchronized (this) {
            boolean mayLaterBeStored = false;
            gate.countHeld(sent.size());
            for (Place place = sent.pollLast(); place != null; place = sent.pollLast()) {
                // Unanswered sends are stored up to some point, so repeating them keeps the order. A rejected send
                // before an unanswered one would be stored after it.
                place.isOvertaken |= mayLaterBeStored && !place.send.mayBeStored();
                mayLaterBeStored |= place.send.mayBeStored();
                held.addFirst(place);
            }
            backOff = null;
            isRetryScheduled = false;
            isResending = true;
            isProbing = needsProbe;
            needsProbe = false;
            route = null;
        }
        for (Place place = next(); place != null; place = next()) {
            place.send.resume(isOvertaken(place));
        }
        proceed();
    }

    private synchronized boolean isOvertaken(Place place) {
        return place.isOvertaken;
    }

    private synchronized @Nullable Place next() {
        Place place = backOff == null && !(isProbing && inFlightCount > 0) ? held.poll() : null;
        if (place == null) {
            isResending = false;
        } else {
            gate.countHeld(-1);
            sent.add(place);
            inFlightCount++;
        }
        return place;
    }

    @Override
    public void fail(Throwable cause) {
        List<Place> all;
        synchronized (this) {
            all = Stream.concat(sent.stream(), held.stream()).toList();
            gate.countHeld(-held.size());
            isRetired = true;
            gate.remove(key, this);
        }
        all.forEach(place -> place.send.fail(cause));
    }
}
