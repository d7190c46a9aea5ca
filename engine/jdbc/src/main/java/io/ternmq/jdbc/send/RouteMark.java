package io.ternmq.jdbc.send;

/**
 * The number of partitions among which a waiting message's key has chosen, so that {@link WaitingRoutes} can follow a
 * change. It is stored in the column {@code asked}, which otherwise only counts the checks of a half message.
 *
 * @param column the number, either negated or added to {@link #BASE}. Earlier versions know only the negated form, and
 *     reroute correctly only what has an ordering key and no delay.
 */
public record RouteMark(int column) {
    /** The message keeps its partition. */
    public static final RouteMark NONE = new RouteMark(0);

    private static final int BASE = 1_000_000;

    /** The condition for a row {@code w} that has a mark. */
    static final String IS_SET = "(w.asked < 0 OR w.asked > " + BASE + ")";

    /** @param routeSize 0 for {@link #NONE} */
    public static RouteMark of(int routeSize) {
        return routeSize == 0 ? NONE : new RouteMark(BASE + routeSize);
    }

    /** Returns the form that earlier versions know. */
    public RouteMark negated() {
        return new RouteMark(-routeSize());
    }

    int routeSize() {
        return column < 0 ? -column : Math.max(0, column - BASE);
    }

    RouteMark withRouteSize(int routeSize) {
        return column < 0 ? of(routeSize).negated() : of(routeSize);
    }
}
