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
import java.util.Objects;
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

    /** A send's place in the sequence. Its fields are guarded by the sequence. */
    static final class Place implements Turn {
        private final KeySequence sequence;
        private SendAttempts<?> send;

        /** Set if the send has places in other sequences too. */
        private @Nullable ListTurn list;

        /** Whether a later message may be stored, so that storing this one now would reorder them. */
        private boolean isOvertaken;

        private Place(SendAttempts<?> send, @Nullable ListTurn list, KeySequence sequence) {
            this.send = send;
            this.list = list;
            this.sequence = sequence;
        }

        @Override
        public void retryAfter(Duration backOff) {
            sequence.onFailed(this, backOff, false);
        }

        @Override
        public void redirectAfter(Duration backOff) {
            sequence.onFailed(this, backOff, true);
        }

        @Override
        public List<Partition> route(List<Partition> writable) {
            return sequence.route(writable);
        }

        @Override
        public void leave(boolean mayBeStored) {
            sequence.onFinished(this, mayBeStored);
        }

        boolean isOvertaken() {
            synchronized (sequence) {
                return isOvertaken;
            }
        }

        /** Passes a list's place on to the send of one of its parts. */
        void passTo(SendAttempts<?> part) {
            synchronized (sequence) {
                send = part;
                list = null;
            }
        }

        /** Lets the sends behind a list follow, unless the list has failed since and waits again. */
        void onDispatched(ListTurn turn, int round) {
            synchronized (sequence) {
                if (sequence.granted == this && turn.round() == round) {
                    sequence.granted = null;
                }
            }
            sequence.proceed();
        }

        void proceed() {
            sequence.proceed();
        }
    }

    private final SendGate gate;
    private final Key key;

    /** The sends that are in flight or have failed, in order. All precede those in {@link #held}. */
    private final Deque<Place> sent = new ArrayDeque<>(2);

    private final Deque<Place> held = new ArrayDeque<>(0);
    private int inFlightCount;

    /** The place of a list that still waits in other sequences. It counts as in flight. */
    private @Nullable Place granted;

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
     * @return null if this sequence has ended, so that the send needs a new one
     * @throws io.ternmq.BusyException if too many sends are held back
     */
    @Nullable
    Place add(SendAttempts<?> send) {
        Place place;
        synchronized (this) {
            if (isRetired) {
                return null;
            }
            place = pipeline(send, null);
            if (place == null) {
                gate.requireRoomToHold();
                Place waiting = Objects.requireNonNull(hold(send, null));
                send.takeTurn(waiting);
                return waiting;
            }
            send.takeTurn(place);
        }
        send.enter();
        return place;
    }

    /** Adds a send that the caller starts at once. Returns null if the sequence has ended, or holds sends back. */
    synchronized @Nullable Place pipeline(SendAttempts<?> send, @Nullable ListTurn list) {
        if (isRetired || backOff != null || isResending || isProbing || granted != null || !held.isEmpty()) {
            return null;
        }
        var place = new Place(send, list, this);
        sent.add(place);
        inFlightCount++;
        return place;
    }

    /** Adds a send that waits for its turn. Returns null if the sequence has ended. */
    synchronized @Nullable Place hold(SendAttempts<?> send, @Nullable ListTurn list) {
        if (isRetired) {
            return null;
        }
        var place = new Place(send, list, this);
        gate.countHeld(1);
        held.add(place);
        return place;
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

    private void onFailed(Place failed, Duration delay, boolean isRedirect) {
        synchronized (this) {
            Place waiting = granted;
            if (waiting == failed) {
                granted = null;
            } else if (waiting != null && waiting.list != null && waiting.list.revoke()) {
                granted = null;
                sent.removeLastOccurrence(waiting);
                held.addFirst(waiting);
                gate.countHeld(1);
                inFlightCount--;
            }
            needsProbe |= isRedirect || isProbing;
            inFlightCount--;
            backOff = backOff == null ? delay : backOff;
        }
        proceed();
    }

    private void onFinished(Place finished, boolean mayBeStored) {
        synchronized (this) {
            inFlightCount--;
            granted = granted == finished ? null : granted;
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
            if (isRetired || isRetryScheduled || isResending) {
                return;
            }
            delay = backOff;
            if (delay == null && !held.isEmpty() && mayRelease()) {
                isResending = true;
            } else if (inFlightCount > 0) {
                return;
            } else if (delay == null) {
                isRetired = true;
                gate.remove(key, this);
                return;
            } else {
                isRetryScheduled = true;
            }
        }
        if (delay == null) {
            gate.engine().callbacks().execute(this::release);
        } else if (delay.isZero()) {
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
        release();
    }

    private void release() {
        for (Runnable step = next(); step != null; step = next()) {
            step.run();
        }
        proceed();
    }

    private boolean mayRelease() {
        return backOff == null && granted == null && !(isProbing && inFlightCount > 0);
    }

    /** Returns what sends the next held send; null if none may go now. */
    private synchronized @Nullable Runnable next() {
        Place place = mayRelease() ? held.poll() : null;
        if (place == null) {
            isResending = false;
            return null;
        }
        gate.countHeld(-1);
        sent.add(place);
        inFlightCount++;
        ListTurn list = place.list;
        if (list == null) {
            SendAttempts<?> send = place.send;
            return () -> send.resume(place.isOvertaken());
        }
        granted = place;
        return list.grant() ? list::dispatch : () -> {};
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
        for (Place place : all) {
            if (place.list == null) {
                place.send.fail(cause);
            } else {
                place.list.fail(place, cause);
            }
        }
    }
}
