package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** A queue in PostgreSQL behind PgBouncer. */
@Tag("soak")
class PgBouncerConsumeTest extends ConsumeContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "consume_");
    }
}
