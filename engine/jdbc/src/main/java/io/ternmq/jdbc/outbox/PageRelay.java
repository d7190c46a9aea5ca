package io.ternmq.jdbc.outbox;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.outbox.OutboxRows.Page;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.send.EngineProducer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one page at a time: reads it, sends it, and deletes what the target has acknowledged. In a backlog of small
 * messages, it deletes a page while it sends the next; no other message stays in memory between pages. For the relay's thread, except for {@link #waitingCause}.
 */
final class PageRelay {

    private static final Logger LOG = LoggerFactory.getLogger(PageRelay.class);

    private static final long TOPIC_PAUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long TOPIC_PAUSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    /** A topic that fails slowly is tried less often, so that the other topics keep most of the time. */
    private static final long TOPIC_COST_FACTOR = 4;

    private final OutboxStore store;
    private final EngineProducer target;

    /** For a topic that has just failed. Further attempts would keep the other topics waiting. */
    private final EngineProducer impatient;

    private final Runnable loginCheck;
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final RelayedRows relayed;

    private int pageRows = OutboxRows.PAGE_ROWS_MAX;

    /** Where the log ended when it last had nothing to relay. */
    private OutboxLog.@Nullable Ends relayedEnds;

    /** A topic of the target that takes no messages now, although the server responds. */
    private record Waiting(String cause, long untilNanos) {}

    enum Result {
        IDLE,
        BUSY,
        /** It has relayed all messages that were due. */
        CAUGHT_UP,
        /** The list of senders has changed, so the partitions may be too few to keep a key's order. */
        OUTDATED
    }

    private record Read(Result result, List<Row> rows) {}

    /** @param loginCheck throws if the target is unreachable, or rejects this instance */
    PageRelay(OutboxStore store, TernMQ target, Runnable loginCheck) {
        this.store = store;
        this.target = (EngineProducer) target.producer().open();
        this.impatient = (EngineProducer) target.producer().attempts(1).open();
        this.loginCheck = loginCheck;
        this.relayed = new RelayedRows(store.rows, store.parts.deleting());
    }

    Optional<String> waitingCause() {
        return new TreeMap<>(waiting).values().stream().findFirst().map(Waiting::cause);
    }

    List<String> waitingTopics() {
        long nowNanos = store.parts.nanoTime().getAsLong();
        return waiting.entrySet().stream()
                .filter(each -> each.getValue().untilNanos() - nowNanos > 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    void forgetWaitingTopics() {
        waiting.clear();
    }

    /**
     * @param parts at least one
     * @param checksLog whether to look at the log even if no row is due
     */
    Result relay(SenderList senders, List<JdbcPartition> parts, boolean checksLog) {
        List<String> skipped = waitingTopics();
        Read read = call(connection -> read(connection, senders, parts, skipped, checksLog));
        if (read.rows().isEmpty()) {
            awaitDeletion();
        }
        if (read.result() == Result.OUTDATED) {
            return Result.OUTDATED;
        }
        boolean hasProgressed = read.rows().isEmpty() ? read.result() == Result.BUSY : send(read.rows(), parts);
        // A topic waits no more once it has had its turn without a failure, or has no messages left.
        Set<String> tried = read.rows().stream()
                .flatMap(row -> OutboxEnvelopes.topic(row.message()).stream())
                .collect(Collectors.toSet());
        List<String> failed = waitingTopics();
        waiting.keySet()
                .removeIf(topic -> !skipped.contains(topic)
                        && !failed.contains(topic)
                        && (!hasProgressed || tried.contains(topic)));
        return hasProgressed ? read.result() : Result.IDLE;
    }

    /** Call before another relay may read these rows. */
    void awaitDeletion() {
        boolean unused = relayed.awaitDeletion();
    }

    /** Looks at the log after the page is read, because an earlier message may move there at any time. */
    private Read read(
            Connection connection,
            SenderList senders,
            List<JdbcPartition> parts,
            List<String> skipped,
            boolean checksLog)
            throws SQLException {
        Page page = store.rows.page(connection, parts, skipped, relayed.deleting(), pageRows);
        boolean isLast = !page.isCut() && page.rows().size() < pageRows;
        pageRows = Math.min(OutboxRows.PAGE_ROWS_MAX, page.isCut() ? page.rows().size() + 1 : 2 * pageRows);
        if (page.rows().isEmpty() && !checksLog) {
            return new Read(Result.IDLE, List.of());
        }
        if (!senders.isCurrent(connection, store.parts.dialect())) {
            return new Read(Result.OUTDATED, List.of());
        }
        List<JdbcPartition> behind = withBacklog(connection, parts, checksLog);
        if (behind.isEmpty()) {
            List<Row> taken = store.rows.take(connection, page.rows());
            return new Read(taken.isEmpty() ? Result.IDLE : isLast ? Result.CAUGHT_UP : Result.BUSY, taken);
        }
        List<Row> earlier = page.rows().stream().filter(Row::isTaken).toList();
        if (earlier.isEmpty()) {
            store.log.copyBack(connection, behind.get(0));
        }
        return new Read(Result.BUSY, earlier);
    }

    /** Comparing the log's ends is cheap. The group's progress is read at intervals too, because it can be reset. */
    private List<JdbcPartition> withBacklog(Connection connection, List<JdbcPartition> parts, boolean checksLog)
            throws SQLException {
        OutboxLog.Ends ends = store.log.ends(connection, parts);
        if (!checksLog && ends.equals(relayedEnds)) {
            return List.of();
        }
        List<JdbcPartition> behind = store.log.withBacklog(connection, parts);
        relayedEnds = behind.isEmpty() ? ends : null;
        return behind;
    }

    /** Returns false if the page has only relayed messages, whose rows are still locked. */
    private boolean send(List<Row> page, List<JdbcPartition> parts) {
        List<Row> done = new ArrayList<>();
        List<Row> fresh = new ArrayList<>();
        page.forEach(row -> (relayed.remove(row) ? done : fresh).add(row));
        long beganNanos = store.parts.nanoTime().getAsLong();
        OutboxForwarder forwarder =
                new OutboxForwarder(topic -> waiting.containsKey(topic) ? impatient : target, loginCheck);
        forwarder.forward(fresh);
        done.addAll(forwarder.sent);
        try {
            if (!forwarder.rejected.isEmpty() || !forwarder.failedTopics.isEmpty()) {
                loginCheck.run(); // if it fails, neither the messages nor their topics are to blame
            }
            for (OutboxForwarder.Rejection each : forwarder.rejected) {
                deadLetter(each, parts);
                done.add(each.row());
            }
        } finally {
            relayed.startDeleting(done);
        }
        pause(forwarder.failedTopics, beganNanos);
        boolean isBacklog = forwarder.sent.size() == OutboxRows.PAGE_ROWS_MAX;
        return isBacklog || relayed.awaitDeletion() || !fresh.isEmpty();
    }

    private void deadLetter(OutboxForwarder.Rejection rejection, List<JdbcPartition> parts) {
        Row row = rejection.row();
        JdbcPartition part = parts.stream()
                .filter(each -> each.id() == row.part())
                .findFirst()
                .orElseThrow();
        String group = OutboxLog.group(part);
        Awaiting.get(store.parts.consumers().deadLetter(row.message(), part, group, rejection.reason()));
        LOG.warn(
                "The outbox's message {} for the topic '{}' was rejected, and waits to be retried or cancelled: {}",
                row.message().id(),
                OutboxEnvelopes.topic(row.message()).orElse(""),
                rejection.reason());
    }

    private void pause(Map<String, String> causes, long beganNanos) {
        long nowNanos = store.parts.nanoTime().getAsLong();
        long pauseNanos = Math.min(
                TOPIC_PAUSE_NANOS_MAX, Math.max(TOPIC_PAUSE_NANOS_MIN, TOPIC_COST_FACTOR * (nowNanos - beganNanos)));
        causes.forEach((topic, cause) -> {
            if (waiting.put(topic, new Waiting(cause, nowNanos + pauseNanos)) == null) {
                LOG.warn("The outbox's messages for the topic '{}' wait: {}", topic, cause);
            }
        });
    }

    <T> T call(Session.Work<T> work) {
        return Awaiting.get(store.parts.relaying().submit("relaying the outbox", work));
    }
}
