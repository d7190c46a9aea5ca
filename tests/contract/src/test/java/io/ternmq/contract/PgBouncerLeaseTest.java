package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** A queue in PostgreSQL behind PgBouncer. */
class PgBouncerLeaseTest extends LeaseContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "lease_");
    }
}
