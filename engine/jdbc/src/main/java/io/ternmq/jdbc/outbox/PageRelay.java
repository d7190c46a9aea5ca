package io.ternmq.jdbc.outbox;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.outbox.OutboxRows.Page;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.send.EngineProducer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one page at a time: reads it, sends it, and deletes what the target has acknowledged. No message stays in memory
 * between pages. For the relay's thread, except for {@link #waitingCause}.
 */
final class PageRelay {

    private static final Logger LOG = LoggerFactory.getLogger(PageRelay.class);

    private static final long TOPIC_PAUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long TOPIC_PAUSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    /** A topic that fails slowly is tried less often, so that the other topics keep most of the time. */
    private static final long TOPIC_COST_FACTOR = 4;

    private static final int UNDELETED_MAX = 4 * OutboxRows.PAGE_ROWS_MAX;

    private final OutboxStore store;
    private final EngineProducer target;

    /** For a topic that has just failed. Further attempts would keep the other topics waiting. */
    private final EngineProducer impatient;

    private final Runnable loginCheck;
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    /** Relayed messages whose rows may still exist, here or in the log. If they are read again, they are only deleted. */
    private final Set<Fingerprint> undeleted = new LinkedHashSet<>();

    private int pageRows = OutboxRows.PAGE_ROWS_MAX;

    /** A topic of the target that takes no messages now, although the server responds. */
    private record Waiting(String cause, long untilNanos) {}

    /** @param retrySeq tells the retries of a dead letter apart, which are equal otherwise; 0 for other rows */
    private record Fingerprint(String id, long sentMs, int propertiesHash, int bodyHash, long retrySeq) {
        static Fingerprint of(Row row) {
            MessageRow message = row.message();
            return new Fingerprint(
                    message.id(),
                    message.sentMs(),
                    message.all().hashCode(),
                    Arrays.hashCode(message.body()),
                    message.all().containsKey(PropertyNames.RETRY_GROUP) ? row.seq() : 0);
        }
    }

    enum Result {
        IDLE,
        BUSY,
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
        return hasProgressed ? Result.BUSY : Result.IDLE;
    }

    /** Looks at the log after the page is read, because an earlier message may move there at any time. */
    private Read read(
            Connection connection,
            SenderList senders,
            List<JdbcPartition> parts,
            List<String> skipped,
            boolean checksLog)
            throws SQLException {
        Page page = store.rows.page(connection, parts, skipped, pageRows);
        pageRows = Math.min(OutboxRows.PAGE_ROWS_MAX, page.isCut() ? page.rows().size() + 1 : 2 * pageRows);
        if (page.rows().isEmpty() && !checksLog) {
            return new Read(Result.IDLE, List.of());
        }
        if (!senders.isCurrent(connection, store.parts.dialect())) {
            return new Read(Result.OUTDATED, List.of());
        }
        List<JdbcPartition> behind = store.log.withBacklog(connection, parts);
        if (behind.isEmpty()) {
            List<Row> taken = store.rows.take(connection, page.rows());
            return new Read(taken.isEmpty() ? Result.IDLE : Result.BUSY, taken);
        }
        List<Row> earlier = page.rows().stream().filter(Row::isTaken).toList();
        if (earlier.isEmpty()) {
            store.log.copyBack(connection, behind.get(0));
        }
        return new Read(Result.BUSY, earlier);
    }

    /** Returns false if the page has only relayed messages, whose rows are still locked. */
    private boolean send(List<Row> page, List<JdbcPartition> parts) {
        List<Row> done = new ArrayList<>();
        List<Row> fresh = new ArrayList<>();
        page.forEach(row -> (wasRelayed(row) ? done : fresh).add(row));
        boolean isDeleted;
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
            isDeleted = delete(done);
        }
        pause(forwarder.failedTopics, beganNanos);
        return isDeleted || !fresh.isEmpty();
    }

    private boolean wasRelayed(Row row) {
        return !undeleted.isEmpty() && undeleted.remove(Fingerprint.of(row));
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

    private boolean delete(List<Row> done) {
        boolean isDeleted = false;
        try {
            isDeleted = done.isEmpty() || call(connection -> store.rows.delete(connection, done));
            return isDeleted;
        } finally {
            if (!isDeleted) {
                done.forEach(row -> undeleted.add(Fingerprint.of(row)));
                for (Iterator<Fingerprint> oldest = undeleted.iterator(); undeleted.size() > UNDELETED_MAX; ) {
                    oldest.next();
                    oldest.remove();
                }
            }
        }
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
