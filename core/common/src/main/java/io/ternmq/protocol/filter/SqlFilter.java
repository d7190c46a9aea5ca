package io.ternmq.protocol.filter;

import io.ternmq.protocol.filter.Operand.Condition;
import java.util.List;
import java.util.Map;

/** A compiled SQL92 expression. Immutable; each thread creates its own {@link RecordMatcher}. */
public final class SqlFilter {
    public static final int LENGTH_MAX = 4_096;

    private final Condition condition;
    private final List<String> names;

    private SqlFilter(Condition condition, List<String> names) {
        this.condition = condition;
        this.names = List.copyOf(names);
    }

    public static SqlFilter compile(String expression) {
        if (expression.length() > LENGTH_MAX) {
            throw new BadFilterException(expression.length() + " characters", "at most " + LENGTH_MAX);
        }
        Parser parser = new Parser(expression);
        return new SqlFilter(parser.condition(), parser.names());
    }

    /** Returns a new matcher for use by one thread. */
    public RecordMatcher matcher() {
        return new RecordMatcher(condition, new RecordValues(names));
    }

    /** Evaluates the filter on decoded properties, with the same result as {@link #matcher} on the record. */
    public boolean matches(Map<String, String> properties) {
        MapValues values = new MapValues(names);
        values.load(properties);
        return condition.evaluate(values) == Truth.TRUE;
    }
}
