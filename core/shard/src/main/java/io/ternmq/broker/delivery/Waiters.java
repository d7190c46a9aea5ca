package io.ternmq.broker.delivery;

import io.ternmq.broker.command.AwaitMessages;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * The waiting consumers of a shard, by queue and by deadline. A message that is appended marks those who want it; they
 * are answered once it is committed. Nothing is scanned. Shard thread only.
 */
public final class Waiters {
    /** So many consumers wait at most; one more is told that the shard is busy. */
    public static final int COUNT_MAX = 200_000;

    private final Int2ObjectHashMap<List<Waiting>> byQueue = new Int2ObjectHashMap<>();
    private final Deadlines deadlines = new Deadlines();
    private final List<Command> ready = new ArrayList<>();
    private int count;
    private long heapBytes;

    private final class Waiting implements Deadlines.Timed {
        private final AwaitMessages command;
        private final long timerId;
        private int index;

        Waiting(AwaitMessages command, int index) {
            this.command = command;
            this.index = index;
            this.timerId = deadlines.schedule(this, command.deadlineMs());
        }

        @Override
        public void due(long nowMs) {
            List<Waiting> waiting = byQueue.get(command.queueNo());
            remove(waiting, this);
            forgetIfEmpty(command.queueNo(), waiting);
            isReady(this);
        }
    }

    /** Takes a waiter in, or refuses it; then it is ready at once. */
    public void add(AwaitMessages command) {
        if (count >= COUNT_MAX) {
            command.refuse(Refusal.BUSY, "waiting consumers: " + COUNT_MAX + " (expected: fewer)");
            ready.add(command);
            return;
        }
        count++;
        heapBytes += command.heapBytes();
        List<Waiting> waiting = byQueue.computeIfAbsent(command.queueNo(), queueNo -> new ArrayList<>(1));
        waiting.add(new Waiting(command, waiting.size()));
    }

    /** A message was appended to the queue: whoever wants it becomes ready. */
    public void messageAppended(int queueNo, int tagHash) {
        if (count == 0) {
            return;
        }
        List<Waiting> waiting = byQueue.get(queueNo);
        if (waiting != null) {
            for (int i = waiting.size() - 1; i >= 0; i--) { // what takes the place of one that goes was looked at
                Waiting one = waiting.get(i);
                if (one.command.wants(tagHash) || one.command.isAbandoned()) {
                    remove(waiting, one);
                    wake(one);
                }
            }
            forgetIfEmpty(queueNo, waiting);
        }
    }

    /** Whoever waits for a queue of a topic that goes becomes ready, to learn that it went. */
    public void queueDropped(int queueNo) {
        List<Waiting> waiting = byQueue.remove(queueNo);
        if (waiting != null) {
            waiting.forEach(this::wake);
        }
    }

    /** Those whose deadline has come become ready. @return how many */
    public int expire(long nowMs) {
        return deadlines.poll(nowMs);
    }

    /** @return whether nobody waits; else {@link #expire} must be called within {@link Deadlines#TICK_MS} */
    public boolean isEmpty() {
        return count == 0;
    }

    /** Makes those ready whose clients have gone. @return how many */
    public int wakeAbandoned() {
        List<Waiting> abandoned = byQueue.values().stream()
                .flatMap(List::stream)
                .filter(one -> one.command.isAbandoned())
                .toList();
        for (Waiting one : abandoned) {
            List<Waiting> waiting = byQueue.get(one.command.queueNo());
            remove(waiting, one);
            forgetIfEmpty(one.command.queueNo(), waiting);
            wake(one);
        }
        return abandoned.size();
    }

    /** @return the heap estimate of all waiting requests, in bytes */
    public long heapBytes() {
        return heapBytes;
    }

    /** @return how many wait */
    public int count() {
        return count;
    }

    /** Hands over who is ready and forgets them; to be called after a commit. @return how many */
    public int drainReady(Consumer<Command> consumer) {
        int readyCount = ready.size();
        if (readyCount > 0) {
            ready.forEach(consumer);
            ready.clear();
        }
        return readyCount;
    }

    /** Everybody becomes ready: the shard closes. */
    public void wakeAll() {
        byQueue.values().forEach(waiting -> waiting.forEach(this::wake));
        byQueue.clear();
    }

    /** The last one takes its place, so that many who wait for one queue cost no more to remove than few. */
    private static void remove(List<Waiting> waiting, Waiting one) {
        Waiting last = waiting.remove(waiting.size() - 1);
        if (last != one) {
            waiting.set(one.index, last);
            last.index = one.index;
        }
    }

    private void wake(Waiting one) {
        deadlines.cancel(one.timerId);
        isReady(one);
    }

    private void isReady(Waiting one) {
        count--;
        heapBytes -= one.command.heapBytes();
        ready.add(one.command);
    }

    private void forgetIfEmpty(int queueNo, List<Waiting> waiting) {
        if (waiting.isEmpty()) {
            byQueue.remove(queueNo);
        }
    }
}
