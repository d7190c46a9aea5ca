package io.ternmq.jdbc.outbox;

import io.ternmq.jdbc.outbox.OutboxRows.Page;
import io.ternmq.jdbc.outbox.OutboxRows.Row;
import io.ternmq.jdbc.send.SendOrder;
import io.ternmq.jdbc.sql.WaitingKey;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the rows that may be relayed next. Any thread may start a read; the fields belong to the relay's session. */
final class PageReader {

    /** How often the log is checked even if no row is due, and even if the log has not grown. */
    private static final long LOG_CHECK_NANOS = Duration.ofMillis(500).toNanos();

    private final OutboxStore store;
    private final SendOrder order;
    private @Nullable Selection lastSelection;
    private int pageRows = OutboxRows.PAGE_ROWS_MAX;
    private long logDueNanos;

    /** Where the log ended when it last had nothing to relay. */
    private OutboxLog.@Nullable Ends relayedEnds;

    /**
     * @param parts at least one
     * @param skipped the target's topics whose messages stay
     */
    record Selection(SenderList senders, List<JdbcPartition> parts, List<String> skipped) {}

    enum Result {
        IDLE,
        BUSY,
        /** The page has the last of the messages that are due. */
        CAUGHT_UP,
        /** The list of senders has changed, so the partitions may be too few to keep a key's order. */
        OUTDATED
    }

    record Read(Result result, List<Row> rows) {}

    PageReader(OutboxStore store) {
        this.store = store;
        this.order = new SendOrder(store.parts.dialect(), store.parts.nanoTime());
        this.logDueNanos = store.parts.nanoTime().getAsLong();
    }

    /**
     * @param without the keys of the rows that are being sent or deleted
     * @param isAhead whether a page is still being sent. Nothing is then copied from the log, because the copies would
     *     overtake that page if its send failed
     */
    CompletableFuture<Read> start(Selection selection, List<WaitingKey> without, boolean isAhead) {
        return store.parts
                .relaying()
                .submit("relaying the outbox", connection -> read(connection, selection, without, isAhead));
    }

    /** Looks at the log after the page is read, because an earlier message may move there at any time. */
    private Read read(Connection connection, Selection selection, List<WaitingKey> without, boolean isAhead)
            throws SQLException {
        if (!selection.equals(lastSelection)) {
            lastSelection = selection;
            order.reset();
        }
        Page page = store.rows.page(connection, selection.parts(), selection.skipped(), without, pageRows, order);
        pageRows = page.nextRowsMax();
        if (page.rows().isEmpty() && !isLogDue()) {
            return new Read(Result.IDLE, List.of());
        }
        if (!selection.senders().isCurrent(connection, store.parts.dialect())) {
            return new Read(Result.OUTDATED, List.of());
        }
        List<JdbcPartition> behind = withBacklog(connection, selection.parts());
        if (behind.isEmpty()) {
            List<Row> taken = store.rows.take(connection, page.rows());
            return new Read(taken.isEmpty() ? Result.IDLE : page.isLast() ? Result.CAUGHT_UP : Result.BUSY, taken);
        }
        List<Row> earlier = page.rows().stream().filter(Row::isTaken).toList();
        if (earlier.isEmpty() && !isAhead) {
            store.log.copyBack(connection, behind.get(0));
        }
        return new Read(Result.BUSY, earlier);
    }

    private boolean isLogDue() {
        return relayedEnds == null || store.parts.nanoTime().getAsLong() - logDueNanos >= 0;
    }

    /** Comparing the log's ends is cheap. The group's progress is read at intervals too, because it can be reset. */
    private List<JdbcPartition> withBacklog(Connection connection, List<JdbcPartition> parts) throws SQLException {
        OutboxLog.Ends ends = store.log.ends(connection, parts);
        if (!isLogDue() && ends.equals(relayedEnds)) {
            return List.of();
        }
        List<JdbcPartition> behind = ends.sum() == 0 ? List.of() : store.log.withBacklog(connection, parts);
        relayedEnds = behind.isEmpty() ? ends : null;
        logDueNanos = store.parts.nanoTime().getAsLong() + LOG_CHECK_NANOS;
        return behind;
    }
}
