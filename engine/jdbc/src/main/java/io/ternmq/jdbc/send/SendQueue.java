package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.ListTooLargeException;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The bounded queue behind group commit: sends that arrive while a batch is being stored form the next batch.
 * Thread-safe.
 */
final class SendQueue<T> {

    private static final long BATCH_BYTES_MAX = 4 << 20;

    /**
     * The maximum size of one send call. Its messages are stored by a single SQL statement, and the database server
     * limits the size of a statement.
     */
    private static final long SEND_BYTES_MAX = 8 << 20;

    private static final int WAITING_COUNT_MAX = LimitKind.DATABASE_SENDS.max();
    private static final long WAITING_BYTES_MAX = 64 << 20;

    private final Session session;
    private final Dialect dialect;
    private final int batchCountMax;
    private final Consumer<List<T>> store;
    private final Deque<Queued<T>> waiting = new ArrayDeque<>();
    private int waitingCount;
    private long waitingBytes;
    private boolean isSubmitted;

    private record Queued<T>(T send, int count, long bytes, long encodedBytes, CompletableFuture<?> result) {}

    /**
     * @param place names this queue for an operator
     * @param batchCountMax the number of messages at which a batch is full
     * @param store runs on the session thread and completes the sends of a batch; an exception fails them
     */
    SendQueue(String place, Session session, Dialect dialect, int batchCountMax, Consumer<List<T>> store) {
        this.session = session;
        this.dialect = dialect;
        this.batchCountMax = batchCountMax;
        this.store = store;
        session.limits()
                .get(LimitKind.DATABASE_SENDS)
                .measure(place, () -> new Limit.Use(waitingCount, WAITING_COUNT_MAX));
    }

    /** Queues a send and returns its result. Throws if the send is too large or the queue is full. */
    <R> CompletableFuture<R> add(T send, List<NewMessage> messages, CompletableFuture<R> result) {
        long bytes = 0;
        long encodedBytes = 0;
        for (NewMessage each : messages) {
            bytes += each.sizeBytes();
            encodedBytes += each.encodedBytesMax();
        }
        if (bytes > SEND_BYTES_MAX) {
            session.limits().hit(LimitKind.MESSAGE_SIZE, "");
            throw new ListTooLargeException(
                    "messages: " + bytes + " bytes in one send (expected: at most " + SEND_BYTES_MAX + ")");
        }
        dialect.checkSize(messages);
        boolean submits;
        synchronized (this) {
            if (waitingCount >= WAITING_COUNT_MAX || waitingBytes >= WAITING_BYTES_MAX) {
                session.limits().hit(LimitKind.DATABASE_SENDS, "");
                throw new BusyException("sends: " + waitingCount + " messages with " + waitingBytes
                        + " bytes are already waiting for the database");
            }
            waiting.add(new Queued<>(send, messages.size(), bytes, encodedBytes, result));
            waitingCount += messages.size();
            waitingBytes += bytes;
            submits = !isSubmitted;
            isSubmitted = true;
        }
        if (submits) {
            submit();
        }
        return result;
    }

    private void submit() {
        try {
            session.execute(this::work);
        } catch (TernMQException e) {
            failWaiting(e);
        }
    }

    synchronized void failWaiting(TernMQException e) {
        isSubmitted = false;
        while (!waiting.isEmpty()) {
            remove().result().completeExceptionally(e);
        }
    }

    private Queued<T> remove() {
        Queued<T> first = waiting.remove();
        waitingCount -= first.count();
        waitingBytes -= first.bytes();
        return first;
    }

    private void work() {
        List<Queued<T>> batch = next();
        if (batch.isEmpty()) {
            return;
        }
        try {
            store.accept(batch.stream().map(Queued::send).toList());
        } catch (TernMQException e) {
            batch.forEach(each -> each.result().completeExceptionally(e));
        } catch (RuntimeException | Error e) { // fail the batch; the session reports the rethrown exception
            TernMQException failure = new OutcomeUnknownException("storing the message failed: " + e, e);
            batch.forEach(each -> each.result().completeExceptionally(failure));
            throw e;
        } finally {
            submit(); // the next batch runs as a new task, so that other users of the session get a turn
        }
    }

    private synchronized List<Queued<T>> next() {
        List<Queued<T>> batch = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        long encodedBytes = 0;
        while (!waiting.isEmpty()) {
            Queued<T> first = waiting.element();
            count += first.count();
            bytes += first.bytes();
            encodedBytes += first.encodedBytes();
            boolean isFull =
                    count > batchCountMax || bytes > BATCH_BYTES_MAX || encodedBytes > dialect.statementBytesMax();
            if (isFull && !batch.isEmpty()) {
                break;
            }
            batch.add(remove());
        }
        isSubmitted = !batch.isEmpty();
        return batch;
    }
}
