package io.ternmq.jdbc.outbox;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.consume.DeadLetterCopy;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.outbox.PageReader.Read;
import io.ternmq.jdbc.outbox.PageReader.Result;
import io.ternmq.jdbc.outbox.PageReader.Selection;
import io.ternmq.jdbc.outbox.RelayedRows.Relayed;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.sql.WaitingKey;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.send.EngineProducer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Relays one page at a time: reads it, sends it, and deletes what the target has acknowledged. While it sends a long
 * page, it reads the next and deletes earlier ones. So at most two pages are in memory. For the relay's thread, except
 * for {@link #waitingCause}.
 */
final class PageRelay {

    private static final Logger LOG = LoggerFactory.getLogger(PageRelay.class);

    private static final long TOPIC_PAUSE_NANOS_MIN = Duration.ofSeconds(1).toNanos();
    private static final long TOPIC_PAUSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    /** A topic that fails slowly is tried less often, so that the other topics keep most of the time. */
    private static final long TOPIC_COST_FACTOR = 4;

    /** Below this length, overlapping the steps is not worth a second connection. Pages of large messages are shorter. */
    private static final int OVERLAPPED_ROWS_MIN = 100;

    private final OutboxStore store;
    private final EngineProducer target;

    /** For a topic that has just failed. Further attempts would keep the other topics waiting. */
    private final EngineProducer impatient;

    private final Runnable loginCheck;
    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final RelayedRows relayed;
    private final PageReader reader;
    private @Nullable ReadAhead ahead;

    private record ReadAhead(Selection selection, CompletableFuture<Read> read) {}

    /** A topic of the target that takes no messages now, although the server responds. */
    private record Waiting(String cause, long untilNanos) {}

    /** @param loginCheck throws if the target is unreachable, or rejects this instance */
    PageRelay(OutboxStore store, TernMQ target, Runnable loginCheck) {
        this.store = store;
        this.target = (EngineProducer) target.producer().open();
        this.impatient = (EngineProducer) target.producer().attempts(1).open();
        this.loginCheck = loginCheck;
        this.reader = new PageReader(store);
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

    /** @param parts at least one */
    Result relay(SenderList senders, List<JdbcPartition> parts) {
        var selection = new Selection(senders, parts, waitingTopics());
        Read read = read(selection);
        if (read.result() == Result.OUTDATED) {
            return Result.OUTDATED;
        }
        if (read.rows().isEmpty() && relayed.isDeleting()) {
            settle();
            return Result.CAUGHT_UP;
        }
        boolean hasProgressed = read.rows().isEmpty() ? read.result() == Result.BUSY : send(read.rows(), selection);
        if (!waiting.isEmpty()) {
            resumeTopics(read.rows(), selection.skipped(), hasProgressed);
        }
        return hasProgressed ? read.result() : Result.IDLE;
    }

    private Read read(Selection selection) {
        ReadAhead started = ahead;
        ahead = null;
        return Awaiting.get(
                started != null && started.selection().equals(selection)
                        ? started.read()
                        : reader.start(selection, relayed.deleting(), false));
    }

    private ReadAhead readAfter(List<Row> page, Selection selection) {
        List<WaitingKey> without = new ArrayList<>(relayed.deleting());
        page.forEach(row -> without.add(row.key()));
        return new ReadAhead(selection, reader.start(selection, without, true));
    }

    /** A topic waits no more once it has had its turn without a failure, or has no messages left. */
    private void resumeTopics(List<Row> page, List<String> skipped, boolean hasProgressed) {
        Set<String> tried = page.stream()
                .flatMap(row -> OutboxEnvelopes.topic(row.message()).stream())
                .collect(Collectors.toSet());
        List<String> failed = waitingTopics();
        waiting.keySet()
                .removeIf(topic -> !skipped.contains(topic)
                        && !failed.contains(topic)
                        && (!hasProgressed || tried.contains(topic)));
    }

    /** Drops the page that was read ahead, and waits for the deletions. Call before another relay may take over. */
    void settle() {
        ahead = null;
        var _ = relayed.awaitDeletion();
    }

    /** Returns false if the page has only relayed messages, whose rows are still locked. */
    private boolean send(List<Row> page, Selection selection) {
        List<Relayed> done = new ArrayList<>();
        List<Row> fresh = new ArrayList<>();
        page.forEach(row -> relayed.remove(row).ifPresentOrElse(done::add, () -> fresh.add(row)));
        boolean overlaps = fresh.size() >= OVERLAPPED_ROWS_MIN;
        ReadAhead next = overlaps ? readAfter(page, selection) : null;
        long beganNanos = store.parts.nanoTime().getAsLong();
        OutboxForwarder forwarder =
                new OutboxForwarder(topic -> waiting.containsKey(topic) ? impatient : target, loginCheck);
        forwarder.forward(fresh);
        forwarder.sent.forEach(row -> done.add(new Relayed(row, Optional.empty())));
        try {
            if (!forwarder.rejected.isEmpty() || !forwarder.failedTopics.isEmpty()) {
                loginCheck.run(); // if it fails, neither the messages nor their topics are to blame
            }
            for (OutboxForwarder.Rejection each : forwarder.rejected) {
                done.add(new Relayed(each.row(), Optional.of(deadLetter(each, selection.parts()))));
            }
        } finally {
            relayed.startDeleting(done);
        }
        pause(forwarder.failedTopics, beganNanos);
        ahead = done.size() == page.size() ? next : null; // it would overtake the rows that were not sent
        return overlaps || relayed.awaitDeletion() || !fresh.isEmpty();
    }

    private DeadLetterCopy deadLetter(OutboxForwarder.Rejection rejection, List<JdbcPartition> parts) {
        Row row = rejection.row();
        JdbcPartition part = parts.stream()
                .filter(each -> each.id() == row.part())
                .findFirst()
                .orElseThrow();
        String group = OutboxLog.group(part);
        DeadLetterCopy copy =
                Awaiting.get(store.parts.consumers().deadLetter(row.message(), part, group, rejection.reason()));
        LOG.warn(
                "The outbox's message {} for the topic '{}' was rejected, and waits to be retried or cancelled: {}",
                row.message().id(),
                OutboxEnvelopes.topic(row.message()).orElse(""),
                rejection.reason());
        return copy;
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
