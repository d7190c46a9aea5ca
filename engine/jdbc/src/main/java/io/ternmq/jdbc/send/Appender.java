package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.engine.Wakeups;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PartMessage;
import io.ternmq.jdbc.sql.Placed;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topics;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends what all threads of this process send, for any partitions, in one transaction at a time; what comes meanwhile is the next.
 * Any thread may call {@link #append}; the rest runs on the session's thread.
 */
public final class Appender {

    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

    private static final int BATCH_COUNT_MAX = 512;
    private static final long BATCH_BYTES_MAX = 4 << 20;

    /** What one caller sends at once goes to the database in one statement, whose size the server limits. */
    private static final long SEND_BYTES_MAX = 8 << 20;

    private static final int WAITING_COUNT_MAX = 20_000;
    private static final long WAITING_BYTES_MAX = 64 << 20;
    private static final int TRIES_MAX = 5;

    /** A statement that costs the connection this often is the cause, for example because a proxy limits its size. */
    private static final int RESENDS_MAX = 2;

    /** Clocks of computers run apart by less than this in a minute. */
    private static final long SLACK_MS = 5_000;

    /** So long it is looked for what became of a batch whose answer was lost. */
    private static final long SEARCH_NANOS = Duration.ofSeconds(10).toNanos();

    private final Session session;
    private final Dialect dialect;
    private final Topics topics;
    private final LogReader log;
    private final Wakeups wakeups;
    private final Listener listener;
    private final LongSupplier nanoTime;
    private final Deque<Sending> waiting = new ArrayDeque<>();
    private int waitingCount;
    private long waitingBytes;
    private boolean isAsked;

    /** Is told what was stored. */
    @FunctionalInterface
    public interface Listener {

        /**
         * There are new messages. On the appender's thread.
         *
         * @param parts the numbers of their partitions
         */
        void stored(Iterable<Integer> parts);
    }

    /** Messages that one caller sends to one partition, all or none. */
    private record Sending(
            Partition partition,
            List<NewMessage> messages,
            long bytes,
            long encodedBytes,
            CompletableFuture<Placed> placed) {}

    /**
     * Begins.
     *
     * @param session  has a connection of its own
     * @param dialect  of the database
     * @param topics   know where partitions are
     * @param log      finds what was stored without an answer
     * @param wakeups  wake callers together
     * @param listener is told what was stored
     * @param nanoTime measures time
     */
    public Appender(
            Session session,
            Dialect dialect,
            Topics topics,
            LogReader log,
            Wakeups wakeups,
            Listener listener,
            LongSupplier nanoTime) {
        this.session = session;
        this.dialect = dialect;
        this.topics = topics;
        this.log = log;
        this.wakeups = wakeups;
        this.listener = listener;
        this.nanoTime = nanoTime;
    }

    /**
     * Appends messages, all or none.
     *
     * @param partition where
     * @param messages  at least one
     * @return completes when they are stored
     */
    public CompletableFuture<Placed> append(Partition partition, List<NewMessage> messages) {
        long bytes = messages.stream().mapToLong(NewMessage::sizeBytes).sum();
        if (bytes > SEND_BYTES_MAX) {
            throw new InvalidRequestException(
                    "messages: " + bytes + " bytes in one send (expected: at most " + SEND_BYTES_MAX + ")");
        }
        dialect.checkSize(messages);
        long encodedBytes =
                messages.stream().mapToLong(NewMessage::encodedBytesMax).sum();
        Sending sending = new Sending(partition, messages, bytes, encodedBytes, new CompletableFuture<>());
        boolean asks;
        synchronized (this) {
            if (waitingCount >= WAITING_COUNT_MAX || waitingBytes >= WAITING_BYTES_MAX) {
                throw new BusyException("sends: " + waitingCount + " messages with " + waitingBytes
                        + " bytes wait for the database already");
            }
            waiting.add(sending);
            waitingCount += messages.size();
            waitingBytes += bytes;
            asks = !isAsked;
            isAsked = true;
        }
        if (asks) {
            askForTurn();
        }
        return sending.placed();
    }

    private void askForTurn() {
        try {
            session.execute(this::work);
        } catch (TernMQException e) {
            failWaiting(e);
        }
    }

    private synchronized void failWaiting(TernMQException e) {
        isAsked = false;
        for (Sending each = waiting.poll(); each != null; each = waiting.poll()) {
            took(each);
            each.placed().completeExceptionally(e);
        }
    }

    private void took(Sending sending) {
        waitingCount -= sending.messages().size();
        waitingBytes -= sending.bytes();
    }

    private void work() {
        List<Sending> batch = next();
        if (batch.isEmpty()) {
            return;
        }
        try {
            store(batch);
        } catch (TernMQException e) {
            fail(batch, e);
        } catch (RuntimeException | Error e) { // the session reports it
            fail(batch, new OutcomeUnknownException("storing the message failed: " + e, e));
            throw e;
        } finally {
            askForTurn(); // behind others who use the session
        }
    }

    private synchronized List<Sending> next() {
        List<Sending> batch = new ArrayList<>();
        int count = 0;
        long bytes = 0;
        long encodedBytes = 0;
        while (!waiting.isEmpty()) {
            Sending first = waiting.peek();
            boolean isFull = count + first.messages().size() > BATCH_COUNT_MAX
                    || bytes + first.bytes() > BATCH_BYTES_MAX
                    || encodedBytes + first.encodedBytes() > dialect.statementBytesMax();
            if (isFull && !batch.isEmpty()) {
                break;
            }
            waiting.remove();
            took(first);
            batch.add(first);
            count += first.messages().size();
            bytes += first.bytes();
            encodedBytes += first.encodedBytes();
        }
        isAsked = !batch.isEmpty();
        return batch;
    }

    /** Partitions are in one log but for the moment when they move on: then those of each log are a batch. */
    private void store(List<Sending> batch) {
        List<Sending> left = batch;
        for (int tries = 1; !left.isEmpty() && tries <= TRIES_MAX; tries++) {
            Map<Long, List<Sending>> byLog = new HashMap<>();
            for (Sending each : left) {
                Part part = partOf(each);
                if (part != null) {
                    byLog.computeIfAbsent(part.log(), any -> new ArrayList<>()).add(each);
                }
            }
            List<Sending> moved = new ArrayList<>();
            byLog.forEach((number, sendings) -> moved.addAll(store(number, sendings, RESENDS_MAX)));
            moved.stream().map(each -> each.partition().topic()).distinct().forEach(this::lookAgain);
            left = moved;
        }
        left.forEach(each -> each.placed()
                .completeExceptionally(new BusyException("partition " + each.partition() + " moves to another log")));
    }

    private @Nullable Part partOf(Sending sending) {
        try {
            return topics.part(sending.partition());
        } catch (InvalidRequestException e) {
            sending.placed().completeExceptionally(e);
            return null;
        }
    }

    private void lookAgain(String topic) {
        try {
            session.now("looking for topic '" + topic + "'", connection -> {
                topics.refresh(connection, topic);
                return true;
            });
        } catch (TernMQException e) {
            LOG.debug("Topic '{}' could not be looked at: {}", topic, e.toString());
        }
    }

    /**
     * @param resends how often the batch may be sent again after a lost connection
     * @return those whose partitions are not in this log
     */
    private List<Sending> store(long number, List<Sending> batch, int resends) {
        List<PartMessage> rows = new ArrayList<>();
        for (Sending each : batch) {
            int part = topics.part(each.partition()).id();
            each.messages().forEach(message -> rows.add(new PartMessage(part, message)));
        }
        for (int tries = 1; ; tries++) {
            try {
                session.opened();
            } catch (SQLException e) { // nothing was sent to the database
                fail(batch, SqlFailures.of("sending", e));
                return List.of();
            }
            long sentNanos = nanoTime.getAsLong();
            try {
                return placed(batch, session.once(connection -> dialect.append(connection, number, rows)));
            } catch (SQLException e) {
                if (SqlFailures.endsConnection(e) && !SqlFailures.isTooLarge(e)) {
                    return search(number, batch, sentNanos, e, resends);
                }
                if (!SqlFailures.isWorthRepeating(e) || tries == TRIES_MAX) {
                    return refused(number, batch, e);
                }
            }
        }
    }

    /** One message that the database does not take does not keep others out. */
    private List<Sending> refused(long number, List<Sending> batch, SQLException e) {
        if (batch.size() == 1) {
            fail(batch, SqlFailures.of("sending to '" + batch.get(0).partition().topic() + "'", e));
            return List.of();
        }
        List<Sending> moved = new ArrayList<>();
        batch.forEach(each -> moved.addAll(store(number, List.of(each), 0)));
        return moved;
    }

    private List<Sending> placed(List<Sending> batch, Map<Integer, Placed> firsts) {
        List<Sending> moved = new ArrayList<>();
        Map<Integer, Long> next = new HashMap<>();
        wakeups.together(() -> {
            for (Sending each : batch) {
                int part = topics.part(each.partition()).id();
                Placed first = firsts.get(part);
                if (first == null) {
                    moved.add(each);
                } else {
                    long position = next.getOrDefault(part, first.first());
                    next.put(part, position + each.messages().size());
                    each.placed().complete(new Placed(position, first.storedMs()));
                }
            }
        });
        listener.stored(firsts.keySet());
        return moved;
    }

    /**
     * The answer was lost: the batch is stored as a whole or not at all. It is looked for under the lock of a partition, behind which no earlier
     * transaction is left.
     */
    private List<Sending> search(long number, List<Sending> batch, long sentNanos, SQLException lost, int resends) {
        LOG.info("An answer of the database was lost; looking for {} sends: {}", batch.size(), lost.toString());
        long beganNanos = nanoTime.getAsLong();
        while (nanoTime.getAsLong() - beganNanos < SEARCH_NANOS) {
            try {
                Map<Integer, Placed> found = new HashMap<>();
                boolean isStored = session.once(connection -> {
                    for (Sending each : batch) {
                        Part part = topics.part(each.partition());
                        if (!found.containsKey(part.id())) {
                            Placed placed = log.find(
                                    connection,
                                    part,
                                    each.messages().get(0).id(),
                                    () -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sentNanos) + SLACK_MS);
                            if (placed == null) {
                                return false;
                            }
                            found.put(part.id(), placed);
                        }
                    }
                    return true;
                });
                if (isStored) {
                    return placed(batch, found);
                }
                return resends > 0 ? store(number, batch, resends - 1) : refused(number, batch, lost);
            } catch (SQLException e) {
                LOG.debug("The database is still away: {}", e.toString());
                Pauses.rest();
            }
        }
        fail(batch, new OutcomeUnknownException("the database went away while it stored the message", lost));
        return List.of();
    }

    private void fail(List<Sending> batch, TernMQException e) {
        wakeups.together(() -> batch.forEach(each -> each.placed().completeExceptionally(e)));
    }

    /** Fails what is not begun. */
    public void close() {
        failWaiting(new ClosedException("the queue is closed"));
    }
}
