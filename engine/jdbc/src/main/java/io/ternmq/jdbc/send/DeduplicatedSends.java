package io.ternmq.jdbc.send;

import io.ternmq.BusyException;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.jdbc.send.SentRows.FirstSend;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.PartitionMessage;
import io.ternmq.jdbc.sql.SentId;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.SqlFailures;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.sql.TopicSize;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Sends to topics that have a deduplication window. An id is recorded in the transaction that stores its message, so a
 * send whose response was lost is simply repeated. Thread-safe.
 */
public final class DeduplicatedSends {

    /**
     * The maximum number of attempts. A send is retried if another process has recorded its message id concurrently, or
     * if a partition has rolled over.
     */
    private static final int TRIES_MAX = 10;

    private final Session appending;
    private final Session transacting;
    private final Dialect dialect;
    private final JdbcTopics topics;
    private final WaitingMessages waiting;
    private final Consumer<Collection<Integer>> onStored;
    private final SentRows rows;
    private final SendQueue<Append> appends;
    private final SendQueue<Runnable> transactions;

    /** @param partitions of each message */
    private record Append(
            List<Partition> partitions,
            List<NewMessage> messages,
            List<SentId> ids,
            int routeSize,
            CompletableFuture<List<FirstSend>> result) {
        Partition partition() {
            return partitions.get(0);
        }
    }

    /** @param transacting runs short transactions, which lock no partition */
    public DeduplicatedSends(
            Session appending,
            Session transacting,
            Dialect dialect,
            JdbcTopics topics,
            WaitingMessages waiting,
            Consumer<Collection<Integer>> onStored) {
        this.appending = appending;
        this.transacting = transacting;
        this.dialect = dialect;
        this.topics = topics;
        this.waiting = waiting;
        this.onStored = onStored;
        this.rows = new SentRows(dialect);
        this.appends = new SendQueue<>("deduplicated sends", appending, dialect, Appender.BATCH_COUNT_MAX, this::store);
        this.transactions = new SendQueue<>(
                "deduplicated transactions", transacting, dialect, 1, batch -> batch.forEach(Runnable::run));
    }

    /** Atomically appends the messages whose ids are new. Duplicates get the receipt of their original send. */
    public CompletableFuture<List<SendReceipt>> append(
            JdbcTopic topic,
            List<Partition> partitions,
            List<NewMessage> messages,
            List<String> messageIds,
            int routeSize) {
        List<SentId> ids =
                messages.stream().map(each -> topic.sentId(each.id())).toList();
        Append send = new Append(partitions, messages, ids, routeSize, new CompletableFuture<>());
        return appends.add(send, messages, send.result())
                .thenApply(firsts -> IntStream.range(0, firsts.size())
                        .mapToObj(i -> firsts.get(i).receipt(topic.name(), messageIds.get(i)))
                        .toList());
    }

    /** Like {@link #append}, for one message. The listener learns before the result whether it was a duplicate. */
    @SuppressWarnings("ReferenceEquality") // a duplicate may be an equal message
    public CompletableFuture<SendReceipt> appendOne(
            JdbcTopic topic,
            Partition partition,
            NewMessage message,
            String messageId,
            int routeSize,
            Consumer<Boolean> listener) {
        var send = new Append(
                List.of(partition),
                List.of(message),
                List.of(topic.sentId(message.id())),
                routeSize,
                new CompletableFuture<>());
        return appends.add(send, send.messages(), send.result()).thenApply(firsts -> {
            listener.accept(firsts.get(0).justStored() != message);
            return firsts.get(0).receipt(topic.name(), messageId);
        });
    }

    private void store(List<Append> batch) {
        try {
            appending.callChange("sending", connection -> store(connection, batch));
        } catch (TernMQException e) {
            boolean isOfOneSend = e instanceof BusyException || e instanceof InvalidRequestException;
            if (batch.size() == 1 || !isOfOneSend) {
                batch.forEach(each -> each.result().completeExceptionally(e));
            } else {
                batch.forEach(each -> store(List.of(each)));
            }
        }
    }

    private boolean store(Connection connection, List<Append> batch) throws SQLException {
        // allow one extra try per log table, because partitions with their own retention may each use a different table
        for (int tries = 0; tries < TRIES_MAX + Dialect.LOG_TABLES; tries++) {
            List<Append> left =
                    batch.stream().filter(each -> !each.result().isDone()).toList();
            if (left.isEmpty()) {
                return true;
            }
            try {
                storeInOneLog(connection, left);
            } catch (SQLException e) {
                if (!SqlFailures.isDuplicateKey(e)) {
                    throw busyIfLocked(e);
                }
            }
        }
        throw new BusyException("sending: other processes keep sending the same ids; try again");
    }

    private static SQLException busyIfLocked(SQLException e) {
        if (SqlFailures.isLocked(e)) {
            throw new BusyException("id: an open transaction is sending the same one; try again after it ends", e);
        }
        return e;
    }

    /** Stores the sends that go to the same log table as the first send. Normally that is all of them. */
    private void storeInOneLog(Connection connection, List<Append> batch) throws SQLException {
        Map<SentId, FirstSend> known = rows.find(
                connection, batch.stream().flatMap(each -> each.ids().stream()).toList());
        Append oldest = batch.get(0);
        int firstNew = IntStream.range(0, oldest.ids().size())
                .filter(i -> !known.containsKey(oldest.ids().get(i)))
                .findFirst()
                .orElse(0);
        long log = topics.part(oldest.partitions().get(firstNew)).log();
        Map<SentId, PartitionMessage> fresh = new LinkedHashMap<>();
        Map<Integer, Partition> partitions = new HashMap<>();
        for (Append each : batch) {

            TopicSize size;
            try {
                size = topics.size(each.partition(), each.routeSize());
            } catch (StaleRouteException e) {
                each.result().completeExceptionally(e);
                continue;
            }
            for (int i = 0; i < each.ids().size(); i++) {
                JdbcPartition part = topics.part(each.partitions().get(i));
                SentId id = each.ids().get(i);
                if (!known.containsKey(id) && part.log() == log) {
                    fresh.putIfAbsent(
                            id, new PartitionMessage(part.id(), each.messages().get(i), id, size));
                    partitions.put(part.id(), part.partition());
                }
            }
        }
        Map<Integer, AppendPosition> firsts =
                fresh.isEmpty() ? Map.of() : dialect.append(connection, log, List.copyOf(fresh.values()));
        Map<Integer, Integer> counts = new HashMap<>();
        fresh.forEach((id, message) -> {
            AppendPosition first = firsts.get(message.part());
            if (first != null) {
                long offset = first.first() + counts.merge(message.part(), 1, Integer::sum) - 1;
                known.put(
                        id,
                        new FirstSend(
                                Objects.requireNonNull(partitions.get(message.part()))
                                        .id(),
                                offset,
                                Optional.empty(),
                                message.message()));
            }
        });
        onStored.accept(firsts.keySet());
        for (Append each : batch) {
            if (known.keySet().containsAll(each.ids())) {
                each.result().complete(each.ids().stream().map(known::get).toList());
            } else {
                topics.refresh(connection, each.partition().topic());
            }
        }
    }

    /**
     * Runs a send in the connection's transaction, unless the message id is already in the deduplication window.
     *
     * @param send inserts the message on that connection
     */
    public SendReceipt within(
            Connection connection, SentId id, Partition partition, String messageId, Session.Work<SendReceipt> send)
            throws SQLException {
        Optional<FirstSend> first = rows.add(connection, id, partition.id(), -1);
        if (first.isPresent()) {
            return first.get().receipt(partition.topic(), messageId);
        }
        SendReceipt receipt;
        try {
            receipt = send.run(connection);
        } catch (RuntimeException e) { // remove the id, because the application may still commit the transaction
            forget(connection, id, e);
            throw e;
        }
        if (receipt.recallHandle().isPresent()) {
            rows.setReceipt(
                    connection, id, receipt.offset(), receipt.recallHandle().get());
        }
        return receipt;
    }

    private void forget(Connection connection, SentId id, RuntimeException failure) {
        try {
            rows.forget(connection, id);
        } catch (SQLException e) { // fails if PostgreSQL has already aborted the transaction
            failure.addSuppressed(e);
        }
    }

    /**
     * Runs a send in a transaction of its own, unless one of the ids is known. It then returns the receipt of that id.
     *
     * @param ids of the request, of the message, or both in this order
     */
    public CompletableFuture<SendReceipt> once(
            List<SentId> ids,
            List<SentId> abandoned,
            Partition partition,
            String messageId,
            NewMessage message,
            Session.Work<SendReceipt> send) {
        Session.Work<SendReceipt> work = connection -> {
            rows.endAbandoned(connection, abandoned);
            return ids.size() == 1
                    ? send.run(connection)
                    : withinUnlessHeld(connection, ids.get(1), partition, messageId, send);
        };
        CompletableFuture<SendReceipt> result = new CompletableFuture<>();
        return transactions.add(
                () -> result.complete(transacting.callChange(
                        "sending",
                        outer -> transaction(
                                outer, ids.get(0), open -> within(open, ids.get(0), partition, messageId, work)))),
                List.of(message),
                result);
    }

    private SendReceipt withinUnlessHeld(
            Connection connection, SentId id, Partition partition, String messageId, Session.Work<SendReceipt> send)
            throws SQLException {
        rows.failIfHeld(connection, id);
        return within(connection, id, partition, messageId, send);
    }

    /**
     * Commits a half message, or deletes it if its id is already in the deduplication window. Completes with false if
     * the message was already committed or rolled back.
     */
    CompletableFuture<Boolean> commit(
            JdbcTopic topic, Partition partition, long seq, String idColumn, RouteMark route) {
        SentId id = topic.sentId(idColumn);
        return transacting.submitChange(
                "committing message " + idColumn,
                outer -> transaction(outer, id, connection -> {
                    if (rows.add(connection, id, partition.id(), seq).isPresent()) {
                        return waiting.rollBack(connection, seq, idColumn);
                    }
                    boolean isCommitted = waiting.commit(connection, seq, idColumn, route);
                    if (!isCommitted) {
                        rows.forget(connection, id);
                    }
                    return isCommitted;
                }));
    }

    private <T> T transaction(Connection connection, SentId id, Session.Work<T> work) throws SQLException {
        try {
            return SqlTransaction.run(connection, open -> {
                rows.failIfHeld(open, id);
                return work.run(open);
            });
        } catch (SQLException e) {
            throw busyIfLocked(e);
        }
    }
}
