package io.ternmq.checker.testbed;

import java.util.List;

/** The applications' own PostgreSQL, beside a queue on a server. No fault hits it. */
public final class OutboxDatabase {

    private final Dialect dialect = new PostgresDialect();
    private final Machine machine;

    public OutboxDatabase(Testbed testbed) {
        machine = testbed.add("database", 21);
    }

    public String url() {
        return dialect.applicationUrl(List.of(machine));
    }

    public void start() {
        dialect.create(machine);
    }
}
