package io.ternmq.jdbc;

import io.ternmq.TernMQException;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.engine.Engine.Scheduler;
import io.ternmq.engine.ReadRequest;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.RowFilters;
import io.ternmq.jdbc.read.FetchRange;
import io.ternmq.jdbc.read.LogPoller;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.read.LogValidator;
import io.ternmq.jdbc.read.ReadHistory;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads by offset, with long polling. Thread-safe. */
final class OffsetReads implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OffsetReads.class);

    private static final int READ_COUNT_MAX = 1_024;

    /** The minimum number of rows per query, since a filter may discard most of them. */
    private static final int SCAN_COUNT = 256;

    private final boolean isTool;
    private final Session session;
    private final LogTableReader log;
    private final LogPoller tail;
    private final JdbcTopics topics;
    private final LogValidator validator;
    private final Scheduler scheduler;
    private final DatabaseClock clock;
    private final Set<PendingRead> waiting = ConcurrentHashMap.newKeySet();

    /** @param isTool whether a read without a group also returns dead letters that were retried for a specific group */
    OffsetReads(
            boolean isTool,
            Session session,
            LogTableReader log,
            LogPoller tail,
            JdbcTopics topics,
            Scheduler scheduler,
            DatabaseClock clock) {
        this.isTool = isTool;
        this.session = session;
        this.log = log;
        this.tail = tail;
        this.topics = topics;
        this.validator = new LogValidator(log, topics);
        this.scheduler = scheduler;
        this.clock = clock;
    }

    /** @param group the id of the reading group; 0 for none */
    CompletableFuture<ReadResponse> read(ReadRequest request, int group) {
        boolean seesAll = isTool && request.group().equals(ReadRequest.TOOLS_GROUP);
        Predicate<MessageRow> wanted =
                RowFilters.by(request.filter()).and(row -> seesAll || row.isFor(request.group()));
        PendingRead read = new PendingRead(request, wanted, group);
        return session.submit("reading " + request.partition(), read::readNow).thenCompose(found -> {
            if (found || request.waitAtMost().isZero()) {
                return CompletableFuture.completedFuture(read.response());
            }
            return read.await();
        });
    }

    private final class PendingRead implements LogPoller.Subscriber {
        private final ReadRequest request;
        private final Predicate<MessageRow> wanted;
        private final int group;
        private final List<StoredMessage> messages = new ArrayList<>();
        private final CompletableFuture<ReadResponse> result = new CompletableFuture<>();
        private long next;
        private ReadHistory history;

        PendingRead(ReadRequest request, Predicate<MessageRow> wanted, int group) {
            this.request = request;
            this.wanted = wanted;
            this.group = group;
            this.next = request.offset();
            this.history = request.history() instanceof ReadHistory known ? known : ReadHistory.NONE;
        }

        private boolean isPaused() {
            return topics.isPaused(request.group(), clock.nowMs());
        }

        private JdbcPartition part() {
            return topics.part(request.partition());
        }

        private FetchRange next() {
            int count = Math.min(READ_COUNT_MAX, Math.max(SCAN_COUNT, request.countMax()));
            return new FetchRange(part(), next, count, history);
        }

        boolean readNow(Connection connection) throws SQLException {
            topics.refresh(connection, request.partition().topic());
            if (isPaused()) {
                // a reader without a group has no heartbeat that would refresh the group
                topics.refreshGroup(connection, request.group());
            }
            if (isPaused()) {
                return false;
            }
            validate(connection);
            while (messages.isEmpty()) {
                FetchRange range = next();
                List<MessageRow> rows = log.read(connection, range);
                if (rows.isEmpty()) {
                    return false;
                }
                collect(range.part(), rows);
            }
            return true;
        }

        private void validate(Connection connection) throws SQLException {
            if (!history.samples().isEmpty()) {
                validator
                        .divergences(connection, List.of(FetchRange.confirming(part(), history)))
                        .values()
                        .forEach(this::rewind);
            }
            history = validator.startingAt(connection, part(), next, history);
        }

        private synchronized void rewind(long offset) {
            LOG.warn(
                    "The database has lost messages of {} that group '{}' had read, as in a failover; reading again from offset {}",
                    request.partition(),
                    request.group(),
                    Math.min(next, offset));
            next = Math.min(next, offset);
            history = ReadHistory.NONE;
        }

        @Override
        public void onDiverged(long offset) {
            rewind(offset);
            result.complete(response());
        }

        private synchronized void collect(JdbcPartition part, List<MessageRow> rows) {
            String topic = request.partition().topic();
            boolean readsRetries = topic.startsWith(JdbcNames.RETRY_PREFIX);
            int orphanCount = 0;
            MessageRow last = null;
            for (MessageRow row : rows) {
                if (messages.size() == request.countMax()) {
                    break;
                }
                last = row;
                next = row.pos() + 1;
                if (readsRetries && topics.isRetryOfDeleted(row.all())) {
                    orphanCount++;
                } else if (wanted.test(row)) {
                    messages.add(row.message(part, 1, group));
                }
            }
            if (last != null) {
                history = history.after(part, last);
            }
            if (orphanCount > 0 && topic.equals(JdbcNames.RETRY_PREFIX + request.group())) {
                var _ = topics.countRetriesOfDeleted(orphanCount).whenComplete((done, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to count the discarded retries in '{}': {}", topic, failure.toString());
                    }
                });
            }
        }

        synchronized ReadResponse response() {
            return new ReadResponse(List.copyOf(messages), next, history);
        }

        CompletableFuture<ReadResponse> await() {
            Scheduled end = scheduler.schedule(request.waitAtMost(), () -> result.complete(response()));
            waiting.add(this);
            tail.add(this);
            return result.whenComplete((response, failure) -> {
                end.cancel();
                waiting.remove(this);
                tail.remove(this);
            });
        }

        @Override
        public @Nullable FetchRange nextRange() {
            try {
                return result.isDone() || isPaused() ? null : next();
            } catch (TernMQException e) { // the topic was deleted
                result.completeExceptionally(e);
                return null;
            }
        }

        @Override
        public void onRows(FetchRange range, List<MessageRow> rows) {
            if (isPaused()) { // since the query began
                return;
            }
            collect(range.part(), rows);
            if (!messages.isEmpty()) {
                result.complete(response());
            }
        }

        @Override
        public void onFailure(TernMQException cause) {
            result.completeExceptionally(cause);
        }
    }

    /** Completes all pending reads with no messages. */
    @Override
    public void close() {
        waiting.forEach(each -> each.result.complete(each.response()));
    }
}
