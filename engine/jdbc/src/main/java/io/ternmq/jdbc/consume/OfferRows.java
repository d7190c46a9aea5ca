package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Accesses {@code tern_offer}. Through this table, the owner of a partition passes messages to the members of a lane in
 * any process. Immutable; runs on the thread that holds the connection.
 */
record OfferRows(Dialect dialect) {

    private static final int ROWS_MAX = 256;

    private static final String SELECT = "SELECT part, pos, lane, attempt, until FROM tern_offer WHERE grp = ? AND ";

    /**
     * A message that is offered to a lane.
     *
     * @param attempt the delivery count
     * @param untilMs the time until which it is invisible, or {@link LateAcks#ACKED}
     */
    record Offer(int part, long pos, String lane, int attempt, long untilMs) {
        private static Offer of(ResultSet row) throws SQLException {
            return new Offer(row.getInt(1), row.getLong(2), row.getString(3), row.getInt(4), row.getLong(5));
        }
    }

    static long newLease() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    private static String in(Collection<Integer> parts) {
        return parts.stream().map(String::valueOf).collect(Collectors.joining(", ", "part IN (", ")"));
    }

    private static String keys(List<Offer> offers, Function<Offer, String> condition) {
        return offers.stream()
                .map(each -> "part = " + each.part() + " AND pos = " + each.pos() + condition.apply(each))
                .collect(Collectors.joining(" OR ", "(", ")"));
    }

    private static List<List<Offer>> chunks(List<Offer> offers) {
        return IntStream.iterate(0, from -> from < offers.size(), from -> from + ROWS_MAX)
                .mapToObj(from -> offers.subList(from, Math.min(offers.size(), from + ROWS_MAX)))
                .toList();
    }

    /** @param parts at least one */
    List<Offer> of(Connection connection, int group, Collection<Integer> parts) throws SQLException {
        return dialect.query(connection, SELECT + in(parts), Offer::of, group);
    }

    /** Returns the offers that wait for a retry. */
    List<Offer> nacked(Connection connection, int group, Collection<Integer> parts) throws SQLException {
        String select = SELECT + in(parts) + " AND lease = 0 AND attempt > 0 AND until > (SELECT $now) AND until < ?";
        return dialect.query(connection, select, Offer::of, group, LateAcks.ACKED);
    }

    void insert(Connection connection, int group, List<Offer> offers) throws SQLException {
        for (List<Offer> some : chunks(offers)) {
            String values = some.stream()
                    .map(each -> "(" + group + ", " + each.part() + ", " + each.pos() + ", ?, " + each.attempt()
                            + ", $now, 0)")
                    .collect(Collectors.joining(", "));
            dialect.insertIfAbsent(
                    connection,
                    "INSERT INTO tern_offer (grp, part, pos, lane, attempt, until, lease) VALUES " + values,
                    some.stream().map(Offer::lane).toArray());
        }
    }

    /** Deletes offers, except those that a consumer has leased or settled since they were read. */
    void delete(Connection connection, int group, List<Offer> offers) throws SQLException {
        for (List<Offer> some : chunks(offers)) {
            String keys = keys(some, each -> " AND until = " + each.untilMs());
            dialect.update(connection, "DELETE FROM tern_offer WHERE grp = ? AND " + keys, group);
        }
    }

    /** Deletes all offers of a partition whose offset is being reset. */
    void clear(Connection connection, int group, int part) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_offer WHERE grp = ? AND part = ?", group, part);
    }

    List<Offer> visible(Connection connection, int group, JdbcTopic topic, String lane, int countMax)
            throws SQLException {
        // "part DESC" puts the highest priority first, because partition ids increase with the partition number
        String select = SELECT
                + in(topic.parts().stream().map(JdbcPartition::id).toList())
                + " AND lane = ? AND until <= (SELECT $now) ORDER BY " + (topic.isPrioritized() ? "part DESC" : "until")
                + ", pos LIMIT " + Math.min(ROWS_MAX, countMax);
        return dialect.query(connection, select, Offer::of, group, lane);
    }

    /** Returns those of the visible offers whose last lease was not settled. */
    List<Offer> expired(Connection connection, int group, List<Offer> visible) throws SQLException {
        List<Offer> delivered =
                visible.stream().filter(each -> each.attempt() > 0).toList();
        return delivered.isEmpty()
                ? List.of()
                : dialect.query(connection, SELECT + "lease <> 0 AND " + keys(delivered, each -> ""), Offer::of, group);
    }

    /**
     * Leases the offered messages, skipping any that another consumer has taken meanwhile. Returns the leased offers in
     * their original order.
     *
     * @param lease a unique number other than 0
     */
    List<Offer> lease(Connection connection, int group, List<Offer> offers, long lease, long invisibleMs)
            throws SQLException {
        String update = "UPDATE tern_offer SET attempt = attempt + 1, until = $now + ?, lease = ? WHERE grp = ? AND "
                + keys(offers, each -> " AND until = " + each.untilMs());
        if (dialect.update(connection, update, invisibleMs, lease, group) == 0) {
            return List.of();
        }
        List<Offer> leased = dialect.query(
                connection, SELECT + "lease = ? AND " + keys(offers, each -> ""), Offer::of, group, lease);
        return offers.stream()
                .flatMap(wanted ->
                        leased.stream().filter(each -> each.part() == wanted.part() && each.pos() == wanted.pos()))
                .toList();
    }

    /**
     * Updates a leased offer: its delivery count, and the time until which it is invisible. Returns false if the lease
     * is no longer current.
     *
     * @param nextLease pass {@code lease} to keep the lease, or 0 to end it
     */
    boolean settle(Connection connection, int group, Offer offer, long lease, long nextLease) throws SQLException {
        return settle(connection, group, offer, lease, nextLease, Long.MIN_VALUE);
    }

    /** @param nowMs a lease that has expired before this time is not current */
    boolean settle(Connection connection, int group, Offer offer, long lease, long nextLease, long nowMs)
            throws SQLException {
        String update = "UPDATE tern_offer SET attempt = ?, until = ?, lease = ?"
                + " WHERE grp = ? AND part = ? AND pos = ? AND lease = ? AND until >= ?";
        Object[] values = {offer.attempt(), offer.untilMs(), nextLease, group, offer.part(), offer.pos(), lease, nowMs};
        return dialect.update(connection, update, values) == 1;
    }
}
