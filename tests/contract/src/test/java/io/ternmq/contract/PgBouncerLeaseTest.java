package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** A queue in PostgreSQL behind PgBouncer. */
@Tag("soak")
class PgBouncerLeaseTest extends LeaseContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "lease_");
    }
}
