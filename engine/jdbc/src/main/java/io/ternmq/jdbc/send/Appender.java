package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.Partition;
import io.ternmq.TernMQException;
import io.ternmq.engine.Outcomes;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.engine.Wakeups;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PartitionMessage;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.TopicSize;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends messages with group commit. One transaction at a time stores the sends of all threads, for any partitions.
 * Sends that arrive while a transaction is running form the next batch. {@link #append} is thread-safe; the rest runs
 * on the session thread.
 */
public final class Appender {

    private static final Logger LOG = LoggerFactory.getLogger(Appender.class);

    static final int BATCH_COUNT_MAX = 512;

    private static final int TRIES_MAX = 5;

    /**
     * How often a batch is resent after the connection broke. If the connection keeps breaking, the statement is
     * assumed to be the cause, for example because a proxy limits statement sizes.
     */
    private static final int RESENDS_MAX = 2;

    /** A safety margin for the clock drift between machines during one minute. */
    private static final long SLACK_MS = 5_000;

    /** How long to keep checking the outcome of a batch whose response was lost. */
    private static final long RESOLVE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final long RESOLVE_PAUSE_NANOS = Duration.ofMillis(250).toNanos();

    private final Session session;
    private final Dialect dialect;
    private final JdbcTopics topics;
    private final LogTableReader log;
    private final Wakeups wakeups;
    private final Consumer<Collection<Integer>> onStored;
    private final DatabaseClock clock;
    private final LongSupplier nanoTime;
    private final SendQueue<List<PendingSend>> queue;

    /** One caller's messages for one partition. Those with the same {@code call} are stored atomically. */
    private record PendingSend(
            Partition partition,
            List<NewMessage> messages,
            int routeSize,
            @Nullable TopicSize size,
            CompletableFuture<AppendPosition> placed,
            Object call) {}

    /**
     * @param session has a dedicated connection
     * @param log finds batches whose response was lost
     * @param wakeups batches the wake-ups of callers
     * @param onStored gets the database ids of the partitions that have new messages
     */
    public Appender(
            Session session,
            Dialect dialect,
            JdbcTopics topics,
            LogTableReader log,
            Wakeups wakeups,
            Consumer<Collection<Integer>> onStored,
            DatabaseClock clock,
            LongSupplier nanoTime) {
        this.session = session;
        this.dialect = dialect;
        this.topics = topics;
        this.log = log;
        this.wakeups = wakeups;
        this.onStored = onStored;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.queue = new SendQueue<>(
                "sends",
                session,
                dialect,
                BATCH_COUNT_MAX,
                calls -> store(calls.stream().flatMap(List::stream).toList()));
    }

    /** Appends one or more messages atomically. The future completes when they are stored. */
    public CompletableFuture<AppendPosition> append(Partition partition, List<NewMessage> messages) {
        return append(partition, messages, 0);
    }

    /**
     * Like {@link #append(Partition, List)}, for a partition that an ordering key may have chosen.
     *
     * @param routeSize see {@link io.ternmq.engine.OutgoingMessage#routeSize}
     */
    public CompletableFuture<AppendPosition> append(Partition partition, List<NewMessage> messages, int routeSize) {
        var send = new PendingSend(
                partition,
                messages,
                routeSize,
                topics.size(partition, routeSize),
                new CompletableFuture<>(),
                new Object());
        return queue.add(List.of(send), messages, send.placed());
    }

    /** Appends to partitions of one log table atomically. The positions are in the order of the map. */
    public CompletableFuture<List<AppendPosition>> append(Map<Partition, List<NewMessage>> messages, int routeSize) {
        Object call = new Object();
        List<PendingSend> sends = messages.entrySet().stream()
                .map(each -> new PendingSend(
                        each.getKey(),
                        each.getValue(),
                        routeSize,
                        topics.size(each.getKey(), routeSize),
                        new CompletableFuture<>(),
                        call))
                .toList();
        return queue.add(
                sends,
                messages.values().stream().flatMap(List::stream).toList(),
                Outcomes.ofParts(sends.stream().map(PendingSend::placed)));
    }

    /**
     * Stores a batch. Normally all partitions write to the same log table. During a rollover to the next table they
     * may differ, and the batch is then split by log table.
     */
    private void store(List<PendingSend> batch) {
        List<PendingSend> left = batch;
        for (int tries = 1; !left.isEmpty() && tries <= TRIES_MAX; tries++) {
            Map<Long, List<PendingSend>> byLog = new HashMap<>();
            for (PendingSend each : left) {
                JdbcPartition part = partOf(each);
                if (part != null) {
                    byLog.computeIfAbsent(part.log(), any -> new ArrayList<>()).add(each);
                }
            }
            List<PendingSend> moved = new ArrayList<>();
            byLog.forEach((number, sends) -> moved.addAll(store(number, sends, RESENDS_MAX)));
            moved.stream().map(each -> each.partition().topic()).distinct().forEach(this::refreshTopic);
            left = moved;
        }
        left.forEach(each -> each.placed()
                .completeExceptionally(
                        new BusyException("partition " + each.partition() + " is rolling over to another log table")));
    }

    private @Nullable JdbcPartition partOf(PendingSend send) {
        try {
            var _ = topics.size(send.partition(), send.routeSize());
            return topics.part(send.partition());
        } catch (InvalidRequestException | StaleRouteException e) {
            send.placed().completeExceptionally(e);
            return null;
        }
    }

    private void refreshTopic(String topic) {
        try {
            session.call("refreshing topic '" + topic + "'", connection -> topics.refresh(connection, topic));
        } catch (TernMQException e) {
            LOG.debug("Failed to refresh topic '{}': {}", topic, e.toString());
        }
    }

    /**
     * @param resends how often the batch may be resent after a lost connection
     * @return the sends that must be tried again with refreshed topics
     */
    private List<PendingSend> store(long number, List<PendingSend> batch, int resends) {
        List<PartitionMessage> rows = new ArrayList<>();
        for (PendingSend each : batch) {
            int part = topics.part(each.partition()).id();
            each.messages().forEach(message -> rows.add(new PartitionMessage(part, message, null, each.size())));
        }
        for (int tries = 1; ; tries++) {
            try {
                session.acquire();
            } catch (SQLException e) { // nothing was sent to the database
                fail(batch, SqlFailures.of("sending", e));
                return List.of();
            }
            long sentNanos = nanoTime.getAsLong();
            long sentMs = clock.nowMs();
            try {
                return placed(batch, session.callOnce(connection -> dialect.append(connection, number, rows)));
            } catch (SQLException e) {
                if (SqlFailures.mayHaveCommitted(e)) {
                    return resolveUnknownOutcome(
                            number, batch, sentMs, sentNanos, e, SqlFailures.endsConnection(e) ? resends : 0);
                }
                if (!SqlFailures.isRetryable(e) || tries == TRIES_MAX) {
                    return storeIndividually(number, batch, e);
                }
            }
        }
    }

    /** Retries the sends individually, so that one rejected message does not fail the others. */
    private List<PendingSend> storeIndividually(long number, List<PendingSend> batch, SQLException e) {
        Map<Object, List<PendingSend>> byCall = batch.stream()
                .collect(Collectors.groupingBy(PendingSend::call, LinkedHashMap::new, Collectors.toList()));
        if (byCall.size() == 1) {
            fail(batch, SqlFailures.of("sending to '" + batch.get(0).partition().topic() + "'", e));
            return List.of();
        }
        List<PendingSend> moved = new ArrayList<>();
        byCall.values().forEach(each -> moved.addAll(store(number, each, 0)));
        return Collections.unmodifiableList(moved);
    }

    private List<PendingSend> placed(List<PendingSend> batch, Map<Integer, AppendPosition> firsts) {
        List<PendingSend> moved = new ArrayList<>();
        Map<Integer, Long> next = new HashMap<>();
        onStored.accept(firsts.keySet());
        wakeups.batch(() -> {
            for (PendingSend each : batch) {
                int part = topics.part(each.partition()).id();
                AppendPosition first = firsts.get(part);
                if (first == null) {
                    moved.add(each);
                } else {
                    long position = next.getOrDefault(part, first.first());
                    next.put(part, position + each.messages().size());
                    each.placed().complete(new AppendPosition(position, first.storedMs()));
                }
            }
        });
        return moved;
    }

    /**
     * Finds out whether a batch was stored, after an error that is not a known rejection. A batch is stored either
     * completely or not at all. The lookup takes the partition's lock, so the transaction that carried the batch cannot
     * still be running.
     */
    private List<PendingSend> resolveUnknownOutcome(
            long number, List<PendingSend> batch, long sentMs, long sentNanos, SQLException lost, int resends) {
        LOG.info("A database response was lost; checking the outcome of {} sends: {}", batch.size(), lost.toString());
        long beganNanos = nanoTime.getAsLong();
        while (nanoTime.getAsLong() - beganNanos < RESOLVE_NANOS) {
            try {
                Map<Integer, AppendPosition> found = new HashMap<>();
                boolean isStored = session.callOnce(connection -> {
                    for (PendingSend each : batch) {
                        JdbcPartition part = topics.part(each.partition());
                        if (!found.containsKey(part.id())) {
                            AppendPosition position = log.find(
                                    connection,
                                    part,
                                    each.messages().get(0),
                                    sentMs - SLACK_MS,
                                    () -> TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - sentNanos) + SLACK_MS);
                            if (position == null) {
                                return false;
                            }
                            found.put(part.id(), position);
                        }
                    }
                    return true;
                });
                if (isStored) {
                    return placed(batch, found);
                }
                return resends > 0 ? store(number, batch, resends - 1) : storeIndividually(number, batch, lost);
            } catch (SQLException e) {
                LOG.debug("The database is still unreachable: {}", e.toString());
                LockSupport.parkNanos(RESOLVE_PAUSE_NANOS);
            }
        }
        fail(
                batch,
                new OutcomeUnknownException(
                        SqlFailures.describeUnknown(lost) + " while the message was being stored", lost));
        return List.of();
    }

    private void fail(List<PendingSend> batch, TernMQException e) {
        wakeups.batch(() -> batch.forEach(each -> each.placed().completeExceptionally(e)));
    }

    public void close() {
        queue.failWaiting(new ClosedException("the queue is closed"));
    }
}
