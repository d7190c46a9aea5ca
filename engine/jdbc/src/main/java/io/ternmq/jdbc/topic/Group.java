package io.ternmq.jdbc.topic;

import io.ternmq.admin.common.GroupPause;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.protocol.receive.RetryPolicy;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A consumer group.
 *
 * @param id its database id; never reused
 * @param attempts the maximum number of deliveries of a message, unless a consumer sets a higher limit
 */
public record Group(int id, String name, int attempts, Map<String, String> attributes) {

    /** The space in {@code tern_entry} that has each group's ledger of permits, under the group's id. */
    public static final String PERMITS_SPACE = "permits";

    /** The attribute that is {@code true} while the group is paused. */
    public static final String PAUSED = "paused";

    /** The attribute that is {@code true} if the group leases the messages of an ordering group one at a time. */
    public static final String ORDERED = "ordered";

    /**
     * The attribute that has the retry delays in milliseconds, unless they are the classic ones: a list with commas, or
     * {@code INITIAL..MAX*MULTIPLIER}.
     */
    public static final String RETRY_DELAYS = "retry-delays";

    public Group {
        attributes = Map.copyOf(attributes);
    }

    /** Returns the query for {@link #read}. It ends with {@code WHERE}; the caller appends the condition. */
    public static String select(Dialect dialect) {
        return "SELECT g.id, g.name, g.attempts, "
                + new StoredAttributes(dialect, StoredAttributes.GROUPS).column("g.id") + " FROM tern_grp g WHERE ";
    }

    public static Group read(ResultSet row) throws SQLException {
        return new Group(row.getInt(1), row.getString(2), row.getInt(3), StoredAttributes.read(row, 4));
    }

    /** Returns the ordering for a consumer that asks for the given one. */
    public Ordering ordering(Ordering requested) {
        return isOrdered() ? Ordering.ALL : requested.inGroup(attributes());
    }

    public RetryPolicy retryPolicy() {
        String text = attributes.get(RETRY_DELAYS);
        if (text == null) {
            return RetryPolicy.CLASSIC;
        }
        List<Long> numbers =
                Stream.of(text.split(",|\\.\\.|\\*", -1)).map(Long::valueOf).toList();
        return text.contains("*")
                ? new RetryPolicy.Exponential(numbers.get(0), numbers.get(1), numbers.get(2))
                : new RetryPolicy.Custom(numbers);
    }

    /** Returns the value of {@link #RETRY_DELAYS}. */
    public static String textOf(RetryPolicy policy) {
        return switch (policy) {
            case RetryPolicy.Classic _ -> "";
            case RetryPolicy.Exponential growing ->
                growing.initialMs() + ".." + growing.maxMs() + '*' + growing.multiplier();
            case RetryPolicy.Custom custom ->
                custom.delaysMs().stream().map(String::valueOf).collect(Collectors.joining(","));
        };
    }

    public boolean isOrdered() {
        return attributes.containsKey(ORDERED);
    }

    /** @param nowMs by the database clock */
    public boolean isPaused(long nowMs) {
        return GroupPause.isActive(!attributes.containsKey(PAUSED), attributes, nowMs);
    }
}
