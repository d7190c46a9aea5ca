package io.ternmq.runtime.consume;

import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a message that may kill this process be handled alone. Every message that is leased at a crash loses an attempt.
 * So a consumer releases such a suspect when it first arrives, and takes a turn:
 * <pre>
 *   draining    all consumers of the TernMQ instance stop receiving, release what they have prefetched, and finish
 *   receiving   only the owner receives, one message at a time, until it has a suspect again
 *   starting    the engine stores the releases, also those of the messages that came before the suspect
 *   running     the handler runs
 * </pre>
 * Thread-safe. Consumers are called on the engine's callback executor, where no other's lock is held.
 */
final class Isolation {

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The search for the suspect ends after this time or this many other messages: another member may have it. The
     * others are then handled, so that every turn makes progress.
     */
    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(5);

    private static final int SKIPPED_MAX = 64;

    /** The limit of a whole turn. Without one, a handler that waits for another consumer would deadlock. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Engine engine;
    private final Set<Participant> participants = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Turn turn;

    /** The consumer of one topic. */
    interface Participant {

        void releasePrefetched();

        int heldCount();

        /** See {@link io.ternmq.engine.GroupMember#quiesce}. */
        CompletableFuture<Void> quiesce();

        void receiveAgain();

        /** Receives a message beyond the prefetch count. Returns false if there is no memory for it. */
        boolean receiveOne();

        void handle(List<HeldMessage> messages);

        void handleAlone(HeldMessage suspect);
    }

    private enum Phase {
        DRAINING,
        RECEIVING,
        STARTING,
        RUNNING
    }

    private static final class Turn {

        final Participant owner;
        final List<Engine.Scheduled> timers = new ArrayList<>();

        /** The receives of the search, which stay leased: an engine may deliver a released message again first. */
        final List<List<HeldMessage>> skipped = new ArrayList<>();

        volatile Phase phase = Phase.DRAINING;
        volatile @Nullable HeldMessage suspect;
        boolean isDrainOver;
        int pendingReleases;
        boolean needsQuiescing;
        boolean isQuiescing;

        Turn(Participant owner) {
            this.owner = owner;
        }
    }

    Isolation(Engine engine) {
        this.engine = engine;
    }

    void add(Participant participant) {
        participants.add(participant);
    }

    void remove(Participant participant) {
        participants.remove(participant);
    }

    /** While this is true, every message that arrives must be passed to {@link #onReceived}. */
    boolean isActive() {
        return turn != null;
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    boolean mayReceive(Participant participant) {
        Turn current = turn;
        return current == null || (current.owner == participant && current.phase == Phase.RECEIVING);
    }

    /**
     * Returns the messages that the caller must release.
     *
     * @param suspect null if the messages have none
     */
    List<HeldMessage> onReceived(Participant participant, List<HeldMessage> messages, @Nullable HeldMessage suspect) {
        List<HeldMessage> released = new ArrayList<>();
        Runnable next;
        synchronized (this) {
            Turn current = turn;
            if (current == null && suspect != null) {
                begin(new Turn(participant));
                released.addAll(messages);
                next = () -> participants.forEach(Participant::releasePrefetched);
            } else if (current == null || !mayReceive(participant)) {
                return messages;
            } else if (suspect != null) {
                current.suspect = suspect;
                current.phase = Phase.STARTING;
                current.needsQuiescing = true;
                current.skipped.forEach(released::addAll);
                current.skipped.clear();
                messages.stream().filter(each -> each != suspect).forEach(released::add);
                return released;
            } else {
                current.skipped.add(messages);
                next = () -> search(current);
            }
        }
        engine.callbacks().execute(next);
        return released;
    }

    private void search(Turn current) {
        boolean isOver;
        synchronized (this) {
            isOver = current.skipped.size() >= SKIPPED_MAX;
        }
        if (isOver || !current.owner.receiveOne()) {
            end(current, Phase.RECEIVING);
        }
    }

    private void begin(Turn begun) {
        begun.timers.add(engine.schedule(DRAIN_TIMEOUT, () -> {
            synchronized (this) {
                begun.isDrainOver = true;
            }
            advance();
        }));
        begun.timers.add(engine.schedule(TIMEOUT, () -> abort(begun)));
        turn = begun;
    }

    /** Releases a message. A turn does not advance until the engine has stored that. */
    void release(HeldMessage message) {
        Turn current = turn;
        if (current == null) {
            message.release();
            return;
        }
        synchronized (this) {
            current.pendingReleases++;
            current.needsQuiescing = true;
        }
        var _ = message.releaseAndReport().thenRun(() -> {
            synchronized (this) {
                current.pendingReleases--;
            }
            advance();
        });
    }

    /** Call whenever a consumer holds fewer messages, and after {@link #onReceived}. */
    void advance() {
        Turn current = turn;
        Runnable step = current == null ? null : nextStep(current);
        if (step != null) {
            engine.callbacks().execute(step);
        }
    }

    private synchronized @Nullable Runnable nextStep(Turn current) {
        if (turn != current || current.isQuiescing || current.pendingReleases > 0) {
            return null;
        }
        if (current.needsQuiescing) {
            current.needsQuiescing = false;
            current.isQuiescing = true;
            return () -> quiesce(current);
        }
        if (current.phase == Phase.STARTING) {
            return start(current);
        }
        if (current.phase == Phase.DRAINING
                && (current.isDrainOver || participants.stream().allMatch(each -> each.heldCount() == 0))) {
            current.phase = Phase.RECEIVING;
            current.timers.add(engine.schedule(RECEIVE_TIMEOUT, () -> end(current, Phase.RECEIVING)));
            return current.owner::receiveAgain;
        }
        return null;
    }

    private static Runnable start(Turn current) {
        HeldMessage suspect = Objects.requireNonNull(current.suspect);
        current.phase = Phase.RUNNING;
        return () -> current.owner.handleAlone(suspect);
    }

    private void quiesce(Turn current) {
        var _ = Futures.all(participants.stream().map(each -> Futures.of(each::quiesce)))
                .whenComplete((nothing, failure) -> {
                    synchronized (this) {
                        current.isQuiescing = false;
                    }
                    advance();
                });
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    void onStopping(Participant participant) {
        Turn current = turn;
        if (current != null && current.owner == participant) {
            abort(current);
        }
    }

    /** Call when a message was handled or released. */
    void onFinished(HeldMessage message) {
        Turn current = turn;
        if (current != null && current.suspect == message) {
            end(current, Phase.RUNNING);
        }
    }

    private void abort(Turn current) {
        end(current, null);
    }

    /** @param phase the phase in which the turn must be; null for any */
    private void end(Turn current, @Nullable Phase phase) {
        Runnable waiting;
        synchronized (this) {
            if (turn != current || (phase != null && current.phase != phase)) {
                return;
            }
            turn = null;
            current.timers.forEach(Engine.Scheduled::cancel);
            waiting = current.phase == Phase.STARTING
                    ? start(current)
                    : () -> current.skipped.forEach(current.owner::handle);
        }
        engine.callbacks().execute(() -> {
            waiting.run();
            participants.forEach(Participant::receiveAgain);
        });
    }
}
