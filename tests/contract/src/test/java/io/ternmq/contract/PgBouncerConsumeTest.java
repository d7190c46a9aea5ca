package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** A queue in PostgreSQL behind PgBouncer. */
class PgBouncerConsumeTest extends ConsumeContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "consume_");
    }
}
