package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.TernMQException;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.Engine;
import io.ternmq.engine.Futures;
import io.ternmq.jdbc.send.WaitingKeys.Rows;
import io.ternmq.jdbc.sql.Session;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Holds a send back while messages with its key, which a transaction has committed before, still wait in
 * {@code tern_waiting}. Only the database knows them, because any process may have committed them. One query serves
 * all sends that have arrived since the last one. Sends pass in the order of their calls, unless they are held.
 * Public methods are thread-safe; the rest runs on the session thread.
 */
public final class KeyBarrier {

    private static final Duration PAUSE_MIN = Duration.ofMillis(2);
    private static final Duration PAUSE_MAX = Duration.ofMillis(50);
    private static final int COUNT_MAX = LimitKind.DATABASE_SENDS.max();
    private static final long BYTES_MAX = 64 << 20;
    private static final long NOT_CHECKED = Long.MAX_VALUE;

    /** @param key a result of {@link WaitingKeys#keyIn} */
    public record Key(String topic, String key) {}

    /** The rows that sends must not overtake. */
    public interface Backlog {
        /** Returns them under the topics by which the sends name them. */
        List<Rows> find(Connection connection, Collection<String> keys) throws SQLException;

        /** Called while a send is held, to have the rows taken at once. */
        void hurry();
    }

    private static final class Call {
        final Collection<Key> keys;
        final long bytes;
        final CompletableFuture<Void> passed = new CompletableFuture<>();

        /** The newest row of its keys at its first check. Later rows cannot hold it, so it does not starve. */
        long lastSeq = NOT_CHECKED;

        long checkedNanos;

        Call(Collection<Key> keys, long bytes) {
            this.keys = keys;
            this.bytes = bytes;
        }
    }

    private final Session session;
    private final Backlog backlog;
    private final Engine.Scheduler scheduler;
    private final LongSupplier nanoTime;
    private final Duration heldMax;

    private final Deque<Call> calls = new ArrayDeque<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private long bytes;
    private boolean isSubmitted;
    private boolean isScheduled;
    private boolean isClosed;

    /** Includes the calls that are being checked, until their sends have started. */
    private volatile int count;

    private Duration pause = PAUSE_MIN;

    /** @param heldMax after this time, a held send fails with a {@link BusyException} */
    public KeyBarrier(
            Session session, Backlog backlog, Engine.Scheduler scheduler, LongSupplier nanoTime, Duration heldMax) {
        this.session = session;
        this.backlog = backlog;
        this.scheduler = scheduler;
        this.nanoTime = nanoTime;
        this.heldMax = heldMax;
    }

    /** Returns whether no send waits here, so that one without a key overtakes none. */
    public boolean isEmpty() {
        return count == 0;
    }

    /**
     * Returns a future that completes on the session thread once the send may start. The caller may complete it to
     * give up.
     *
     * @param sendBytes the memory that the send holds meanwhile
     * @throws BusyException if too many sends wait
     */
    public CompletableFuture<Void> enter(Collection<Key> keys, long sendBytes) {
        var call = new Call(keys, sendBytes);
        synchronized (this) {
            if (isClosed) {
                throw closed();
            }
            if (count >= COUNT_MAX || bytes >= BYTES_MAX) {
                session.limits().hit(LimitKind.DATABASE_SENDS, "");
                throw new BusyException(
                        "sends: " + count + " with " + bytes + " bytes are already waiting for the database");
            }
            calls.add(call);
            count = count + 1;
            bytes += sendBytes;
        }
        submit();
        return call.passed;
    }

    private void submit() {
        synchronized (this) {
            if (isSubmitted) {
                return;
            }
            isSubmitted = true;
        }
        try {
            session.execute(this::check);
        } catch (TernMQException closedOrBusy) {
            takeAll().forEach(call -> fail(call, closedOrBusy));
        }
    }

    private synchronized List<Call> takeAll() {
        isSubmitted = false;
        List<Call> all = new ArrayList<>(calls);
        calls.clear();
        return all;
    }

    private void check() {
        List<Call> all = takeAll();
        Map<Key, Rows> waiting;
        try {
            waiting = find(all);
        } catch (RuntimeException e) {
            all.forEach(call -> fail(call, e));
            return;
        }
        long nowNanos = nanoTime.getAsLong();
        List<Call> held = new ArrayList<>();
        Set<Key> heldKeys = new HashSet<>();
        Set<Key> failedKeys = new HashSet<>();
        for (Call call : all) {
            boolean isNew = call.lastSeq == NOT_CHECKED;
            if (isNew) {
                call.checkedNanos = nowNanos;
                call.lastSeq = lastSeq(call, waiting);
            }
            boolean isHeld = !Collections.disjoint(heldKeys, call.keys) || isBehindRows(call, waiting);
            if (!Collections.disjoint(failedKeys, call.keys)
                    || (isHeld && nowNanos - call.checkedNanos > heldMax.toNanos())) {
                failedKeys.addAll(call.keys); // the key's later sends fail too, so that their retries keep the order
                fail(call, heldTooLong(call));
            } else if (isHeld && !call.passed.isDone()) {
                pause = isNew ? PAUSE_MIN : pause;
                heldKeys.addAll(call.keys);
                held.add(call);
            } else {
                call.passed.complete(null);
                leave(call);
            }
        }
        if (!held.isEmpty()) {
            hold(held);
        }
    }

    private Map<Key, Rows> find(List<Call> all) {
        Set<String> keys = new HashSet<>();
        all.forEach(call -> call.keys.forEach(key -> keys.add(key.key())));
        Map<Key, Rows> waiting = new HashMap<>();
        if (!keys.isEmpty()) {
            for (Rows rows : session.call("looking for earlier messages of a key", open -> backlog.find(open, keys))) {
                waiting.merge(new Key(rows.topic(), rows.key()), rows, KeyBarrier::union);
            }
        }
        return waiting;
    }

    private static Rows union(Rows one, Rows other) {
        return new Rows(
                one.topic(),
                one.key(),
                Math.min(one.firstSeq(), other.firstSeq()),
                Math.max(one.lastSeq(), other.lastSeq()));
    }

    private static long lastSeq(Call call, Map<Key, Rows> waiting) {
        long lastSeq = Long.MIN_VALUE;
        for (Key key : call.keys) {
            Rows rows = waiting.get(key);
            lastSeq = rows == null ? lastSeq : Math.max(lastSeq, rows.lastSeq());
        }
        return lastSeq;
    }

    private static boolean isBehindRows(Call call, Map<Key, Rows> waiting) {
        for (Key key : call.keys) {
            Rows rows = waiting.get(key);
            if (rows != null && rows.firstSeq() <= call.lastSeq) {
                return true;
            }
        }
        return false;
    }

    private void hold(List<Call> held) {
        boolean schedules;
        synchronized (this) {
            held.reversed().forEach(calls::addFirst);
            schedules = !isScheduled;
            isScheduled = true;
        }
        try {
            backlog.hurry();
            if (schedules) {
                scheduler.schedule(pause, this::onPauseEnded);
                pause = Collections.min(List.of(PAUSE_MAX, pause.multipliedBy(2)));
            }
        } catch (ClosedException e) {
            takeAll().forEach(call -> fail(call, e));
        }
    }

    private void onPauseEnded() {
        synchronized (this) {
            isScheduled = false;
        }
        submit();
    }

    private BusyException heldTooLong(Call call) {
        return new BusyException("not sent to '" + call.keys.iterator().next().topic()
                + "', because earlier messages with its key have been on their way there for over " + heldMax);
    }

    private static ClosedException closed() {
        return new ClosedException("the queue was closed before the message could be sent");
    }

    private void fail(Call call, RuntimeException cause) {
        call.passed.completeExceptionally(cause);
        leave(call);
    }

    private synchronized void leave(Call call) {
        count = count - 1;
        bytes -= call.bytes;
        if (count == 0 && isClosed) {
            drained.complete(null);
        }
    }

    /** Rejects new sends, gives the waiting ones this long to pass, and fails the others. */
    public void close(Duration timeout) {
        synchronized (this) {
            isClosed = true;
            if (count == 0) {
                return;
            }
        }
        Futures.ended(List.of(drained), timeout.toMillis()).join();
        takeAll().forEach(call -> fail(call, closed()));
    }
}
