package io.ternmq.jdbc;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.ReadAnswer;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.WantedMessages;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.read.LogTail;
import io.ternmq.jdbc.read.Want;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads by offset, with long polling. Thread-safe. */
final class Reads implements AutoCloseable {

    private static final int READ_COUNT_MAX = 1_024;

    /** The minimum number of rows per query, since a filter may discard most of them. */
    private static final int SCAN_COUNT = 256;

    private final Session session;
    private final LogReader log;
    private final LogTail tail;
    private final Topics topics;
    private final BiFunction<Duration, Runnable, Scheduled> schedule;
    private final Set<Waiting> waiting = ConcurrentHashMap.newKeySet();

    Reads(
            Session session,
            LogReader log,
            LogTail tail,
            Topics topics,
            BiFunction<Duration, Runnable, Scheduled> schedule) {
        this.session = session;
        this.log = log;
        this.tail = tail;
        this.topics = topics;
        this.schedule = schedule;
    }

    /** @param group the id of the reading group; 0 for none */
    CompletableFuture<ReadAnswer> read(ReadRequest request, int group) {
        Waiting read = new Waiting(request, WantedMessages.by(request.filter()), group);
        return session.ask("reading " + request.partition(), read::now).thenCompose(found -> {
            if (found || request.waitAtMost().isZero()) {
                return CompletableFuture.completedFuture(read.answer());
            }
            return read.later();
        });
    }

    private final class Waiting implements LogTail.Reading {
        private final ReadRequest request;
        private final Predicate<MessageRow> wanted;
        private final int group;
        private final List<StoredMessage> messages = new ArrayList<>();
        private final CompletableFuture<ReadAnswer> result = new CompletableFuture<>();
        private long next;

        Waiting(ReadRequest request, Predicate<MessageRow> wanted, int group) {
            this.request = request;
            this.wanted = wanted;
            this.group = group;
            this.next = request.offset();
        }

        private Part part() {
            return topics.part(request.partition());
        }

        private Want next() {
            int count = Math.min(READ_COUNT_MAX, Math.max(SCAN_COUNT, request.countMax()));
            return new Want(part(), next, count);
        }

        /** Returns whether any message was found. */
        boolean now(Connection connection) throws SQLException {
            topics.refresh(connection, request.partition().topic());
            while (messages.isEmpty()) {
                Want want = next();
                List<MessageRow> rows = log.read(connection, want);
                if (rows.isEmpty()) {
                    return false;
                }
                take(want.part(), rows);
            }
            return true;
        }

        private synchronized void take(Part part, List<MessageRow> rows) {
            for (MessageRow row : rows) {
                if (messages.size() == request.countMax()) {
                    return;
                }
                next = row.pos() + 1;
                if (wanted.test(row)) {
                    messages.add(row.message(part, 1, group));
                }
            }
        }

        synchronized ReadAnswer answer() {
            return new ReadAnswer(List.copyOf(messages), next);
        }

        CompletableFuture<ReadAnswer> later() {
            Scheduled end = schedule.apply(request.waitAtMost(), () -> result.complete(answer()));
            waiting.add(this);
            tail.add(this);
            return result.whenComplete((answer, failure) -> {
                end.cancel();
                waiting.remove(this);
                tail.remove(this);
            });
        }

        @Override
        public @Nullable Want want() {
            try {
                return result.isDone() ? null : next();
            } catch (TernMQException e) { // the topic was deleted
                result.completeExceptionally(e);
                return null;
            }
        }

        @Override
        public void found(Want want, List<MessageRow> rows) {
            take(want.part(), rows);
            if (!messages.isEmpty()) {
                result.complete(answer());
            }
        }

        @Override
        public void failed(TernMQException cause) {
            result.completeExceptionally(cause);
        }
    }

    /** Completes all pending reads with no messages. */
    @Override
    public void close() {
        waiting.forEach(each -> each.result.complete(each.answer()));
    }
}
