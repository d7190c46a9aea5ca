package io.ternmq.runtime.send;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.runtime.send.KeySequence.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The places of an atomic list in the sequences of its keys. It is pipelined if none of them holds sends back.
 * Otherwise it is sent once each has granted its place, and a sequence that has done so lets no later send pass.
 * Lists have the same order in all sequences, so they cannot wait for each other in a cycle.
 *
 * <p>Thread-safe. A sequence's lock may be held while this object's is taken, but not the reverse.
 */
final class ListTurn implements Turn {

    private final SendGate gate;
    private final SendAttempts<?> send;

    /** In the order of the keys. Empty once the list is split. */
    private volatile List<Place> places = List.of();

    private final List<Place> failed = new ArrayList<>(0);
    private @Nullable Throwable failure;
    private int missingCount;
    private int round;

    ListTurn(SendGate gate, SendAttempts<?> send) {
        this.gate = gate;
        this.send = send;
    }

    /**
     * @param keyed one message for each key
     * @throws io.ternmq.BusyException if too many sends are held back
     */
    void start(List<Message> keyed) {
        List<Place> taken = new ArrayList<>(keyed.size());
        boolean isPipelined;
        synchronized (gate.listOrder()) {
            isPipelined = pipeline(keyed, taken);
            if (!isPipelined) {
                gate.requireRoomToHold();
                beginRound(keyed.size() + 1); // one more, until all places are known
                keyed.forEach(message -> taken.add(gate.withSequence(message, each -> each.hold(send, this))));
            }
            places = taken;
        }
        if (isPipelined) {
            send.enter();
            return;
        }
        taken.forEach(Place::proceed);
        if (grant()) {
            dispatch();
        }
    }

    private boolean pipeline(List<Message> keyed, List<Place> taken) {
        for (Message message : keyed) {
            Place place = gate.sequence(message).pipeline(send, this);
            if (place == null) {
                taken.forEach(each -> each.leave(false));
                taken.clear();
                return false;
            }
            taken.add(place);
        }
        return true;
    }

    private synchronized void beginRound(int placeCount) {
        missingCount = placeCount;
        round++;
    }

    synchronized int round() {
        return round;
    }

    /** Returns whether this was the last missing place, so that the caller must call {@link #dispatch}. */
    synchronized boolean grant() {
        return --missingCount == 0;
    }

    /** Takes a grant back; returns false if the list is being sent already. */
    synchronized boolean revoke() {
        if (missingCount == 0) {
            return false;
        }
        missingCount++;
        return true;
    }

    /** Called for a place whose sequence has given up. The list fails once it can leave the others. */
    void fail(Place place, Throwable cause) {
        synchronized (this) {
            failed.add(place);
            failure = cause;
        }
        if (grant()) {
            dispatch();
        }
    }

    void dispatch() {
        List<Place> granted = places;
        Throwable cause;
        int dispatchedRound;
        synchronized (this) {
            cause = failure;
            dispatchedRound = round;
        }
        if (cause != null) {
            granted.stream().filter(place -> !failed.contains(place)).forEach(place -> place.leave(send.mayBeStored()));
            send.fail(cause);
            return;
        }
        send.resume(granted.stream().anyMatch(Place::isOvertaken));
        granted.forEach(place -> place.onDispatched(this, dispatchedRound));
    }

    /** Gives up the places, so that the sends of the list's parts can take them. */
    List<Place> split() {
        List<Place> held = places;
        places = List.of();
        return held;
    }

    @Override
    public void retryAfter(Duration backOff) {
        beginRound(places.size());
        places.forEach(place -> place.retryAfter(backOff));
    }

    @Override
    public void redirectAfter(Duration backOff) {
        beginRound(places.size());
        places.forEach(place -> place.redirectAfter(backOff));
    }

    /** An older route of any key wins: the list is then rejected together with that key's earlier sends. */
    @Override
    public List<Partition> route(List<Partition> writable) {
        List<Partition> oldest = writable;
        for (Place place : places) {
            List<Partition> own = place.route(writable);
            oldest = own.size() == writable.size() ? oldest : own;
        }
        if (oldest.size() != writable.size()) {
            for (Place place : places) {
                var _ = place.route(oldest);
            }
        }
        return oldest;
    }

    @Override
    public void leave(boolean mayBeStored) {
        places.forEach(place -> place.leave(mayBeStored));
    }
}
