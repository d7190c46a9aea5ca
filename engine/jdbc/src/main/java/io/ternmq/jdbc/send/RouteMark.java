package io.ternmq.jdbc.send;

import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.protocol.message.PropertyNames;

/**
 * The number of partitions among which a waiting message's key has chosen, so that {@link WaitingRoutes} can follow a
 * change. It is stored in the column {@code asked}, which otherwise only counts the checks of a half message.
 *
 * @param column the number, either negated or added to {@link #BASE}.
 */
public record RouteMark(int column) {
    /** The message keeps its partition. */
    public static final RouteMark NONE = new RouteMark(0);

    private static final int BASE = 1_000_000;

    /**
     * The start of the properties of a row that follows its key, but cannot have the mark in its column: a half message,
     * or what the routine {@code tern_put_and_send} inserts. The property is reserved, so applications never see it.
     */
    private static final String FOLLOWS_KEY = "{\"" + PropertyNames.REAL_QUEUE_ID + "\":\"+\",";

    /** The mark of a row {@code w}. One in the properties reads as a count that no topic has. */
    static final String OF_ROW = "CASE WHEN w.half IS NULL AND w.asked = 0 AND w.props LIKE '" + FOLLOWS_KEY
            + "%' THEN " + 2 * BASE + " ELSE w.asked END";

    /** The condition for a row {@code w} that has a mark. */
    static final String IS_SET = OF_ROW + " NOT BETWEEN 0 AND " + BASE;

    /** A row's properties without a mark. */
    static final String PLAIN_PROPS = "replace(props, '" + FOLLOWS_KEY + "', '{')";

    /** @param routeSize 0 for {@link #NONE} */
    public static RouteMark of(int routeSize) {
        return routeSize == 0 ? NONE : new RouteMark(BASE + routeSize);
    }

    /** Returns the form for a joined send without a delay, whose place {@link SendOrder} keeps. */
    public RouteMark negated() {
        return new RouteMark(-routeSize());
    }

    /** Returns the message with this mark in its properties. */
    public NewMessage inPropertiesOf(NewMessage message) {
        return column == 0 || message.props().length() <= "{}".length()
                ? message
                : new NewMessage(
                        message.id(),
                        message.sentMs(),
                        FOLLOWS_KEY + message.props().substring(1),
                        message.body());
    }

    int routeSize() {
        return column < 0 ? -column : Math.max(0, column - BASE);
    }
}
