package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Statements;
import io.ternmq.jdbc.state.Entry;
import io.ternmq.jdbc.state.EntryRows;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.protocol.permit.PermitGrant;
import io.ternmq.protocol.permit.PermitLedger;
import io.ternmq.protocol.permit.PermitReport;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lends the permits of fair keys through the database. Each holder reads its group's {@link LedgerRow}, applies the
 * lending rule itself, and writes the row back unless another one was faster.
 *
 * <p>Leases outlive their holder, because they move with their partition. So a holder that has died or retired keeps
 * its permits until each partition of its topic is counted by a live holder, or has neither an owner nor a lease.
 * Immutable; runs on the thread that holds the connection.
 */
record StoredLedger(Dialect dialect, ConsumeTime time) {

    private static final int ATTEMPTS_MAX = 8;

    /**
     * @param holder from {@link #newHolder}
     * @param counted see {@link LedgerRow}
     * @param retired the former names of this holder, under which it delivers no more
     * @param mustWrite true after a failure, so that a write that is still on its way cannot take effect later
     * @param reclaims whether to check if the permits of former holders can return, which costs further queries
     */
    record Exchange(
            int group,
            String holder,
            PermitReport report,
            Set<String> counted,
            Set<String> retired,
            boolean mustWrite,
            boolean reclaims) {}

    /** @param validUntilMs when the holder must stop delivering, before others can take it for dead; 0 if rejected */
    record Outcome(PermitGrant grant, long validUntilMs) {}

    private record Progress(
            int part, long epoch, boolean isOwned, long done, boolean isReleased, String open, long notedMs) {}

    static String newHolder(String process, int topic) {
        return process + '/' + Long.toString(Entry.newVersion(), Character.MAX_RADIX) + '/' + topic;
    }

    private static int topicOf(String holder) {
        return Integer.parseInt(holder.substring(holder.lastIndexOf('/') + 1));
    }

    Outcome exchange(Connection connection, Exchange exchange) throws SQLException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Optional<Outcome> outcome = tryExchange(connection, exchange);
            if (outcome.isPresent()) {
                return outcome.get();
            }
        }
        return new Outcome(PermitGrant.rejected("other processes keep changing the ledger"), 0);
    }

    private Optional<Outcome> tryExchange(Connection connection, Exchange exchange) throws SQLException {
        var entries = new EntryRows(dialect);
        String name = Integer.toString(exchange.group);
        Entry stored = entries.get(connection, Group.PERMITS_SPACE, name)
                .orElse(new Entry(name, LedgerRow.EMPTY, Entry.ABSENT));
        LedgerRow row = LedgerRow.read(stored.value());
        long nowMs = time.nowMs();
        long writtenMs = row.ledger().lastReportMs(exchange.holder);
        PermitGrant grant = row.ledger().exchange(exchange.holder, exchange.report, nowMs);
        if (!grant.isAccepted()) {
            return Optional.of(new Outcome(grant, 0));
        }
        boolean isChanged = !exchange.counted.equals(row.counted().put(exchange.holder, exchange.counted));
        isChanged |= row.counted().keySet().removeAll(exchange.retired);
        isChanged |= exchange.reclaims && reclaim(connection, exchange.group, row, nowMs);
        isChanged |= exchange.mustWrite || Math.abs(nowMs - writtenMs) >= refreshMs();
        String value = row.write();
        if (isChanged || !LedgerRow.haveSameAccounts(value, stored.value())) {
            if (!entries.put(
                    connection, Group.PERMITS_SPACE, new Entry(name, value, Entry.newVersion()), stored.version())) {
                return Optional.empty();
            }
            writtenMs = nowMs;
        }
        return Optional.of(new Outcome(
                grant, writtenMs + time.lease().minus(time.heartbeat()).toMillis()));
    }

    /** Returns how often a holder writes its report even if nothing has changed. */
    private long refreshMs() {
        return Math.min(time.heartbeat().toMillis(), PermitLedger.SILENCE_MS) / 2;
    }

    /** Tells the others that these holders deliver no more, so that they need not wait for a timeout. */
    void retire(Connection connection, int group, Set<String> holders) throws SQLException {
        var _ = new EntryRows(dialect)
                .update(
                        connection,
                        Group.PERMITS_SPACE,
                        Integer.toString(group),
                        stored -> stored.map(value -> {
                            LedgerRow row = LedgerRow.read(value);
                            row.counted().keySet().removeAll(holders);
                            return row.write();
                        }));
    }

    /** Removes the former holders whose leases are accounted for, and returns whether there were any. */
    private boolean reclaim(Connection connection, int group, LedgerRow row, long nowMs) throws SQLException {
        PermitLedger ledger = row.ledger();
        row.counted()
                .keySet()
                .removeIf(holder ->
                        nowMs - ledger.lastReportMs(holder) > time.lease().toMillis());
        Set<String> counted = new HashSet<>();
        row.counted().values().forEach(counted::addAll);
        boolean isChanged = false;
        for (String holder : ledger.holderNames()) {
            if (!row.counted().containsKey(holder)
                    && isAccountedFor(connection, group, topicOf(holder), counted, nowMs)) {
                ledger.remove(holder, nowMs);
                isChanged = true;
            }
        }
        return isChanged;
    }

    private boolean isAccountedFor(Connection connection, int group, int topic, Set<String> counted, long nowMs)
            throws SQLException {
        String select =
                "SELECT c.part, c.epoch, (SELECT count(*) FROM $present o WHERE o.id = c.owner AND o.until > $now),"
                        + " c.done, c.owner, c.open, c.noted FROM $progress c JOIN tern_part p ON p.id = c.part"
                        + " WHERE c.grp = ? AND p.topic = ?";
        Statements.RowReader<Progress> reader = row -> new Progress(
                row.getInt(1),
                row.getLong(2),
                row.getLong(3) > 0,
                row.getLong(4),
                row.getString(5) == null,
                row.getString(6),
                row.getLong(7));
        for (Progress each : dialect.query(connection, select, reader, group, topic)) {
            if (!counted.contains(LedgerRow.claim(each.part, each.epoch))
                    && (each.isOwned || leasedUntilMs(connection, group, each) > nowMs)) {
                return false;
            }
        }
        return true;
    }

    /** Returns when the last lease ends in a partition without an owner. */
    private long leasedUntilMs(Connection connection, int group, Progress progress) throws SQLException {
        UnackedText text = UnackedText.read(progress.open, progress.done);
        Map<Long, Long> untilMs = new HashMap<>();
        text.open().stream().filter(each -> !each.isReleased).forEach(each -> untilMs.put(each.pos, each.dueMs));
        new LateAcks(dialect)
                .find(connection, group, progress.part, List.of(progress.done, Long.MAX_VALUE))
                .forEach((pos, ack) -> {
                    if (ack.isExtension()) {
                        untilMs.merge(pos, ack.untilMs(), Math::max);
                    } else if (ack.untilMs() == LateAcks.ACKED) {
                        untilMs.remove(pos);
                    }
                });
        for (OfferRows.Offer offer : new OfferRows(dialect).of(connection, group, List.of(progress.part))) {
            untilMs.put(offer.pos(), offer.untilMs() == LateAcks.ACKED ? 0 : offer.untilMs());
        }
        // An owner that has died may have delivered more after its last checkpoint.
        long unrecordedMs = progress.isReleased ? 0 : progress.notedMs + text.hiddenMs();
        return untilMs.values().stream().reduce(unrecordedMs, Math::max);
    }
}
