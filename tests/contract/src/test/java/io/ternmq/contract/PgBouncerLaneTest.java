package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** Lanes of a queue in PostgreSQL behind PgBouncer. */
@Tag("soak")
class PgBouncerLaneTest extends LaneContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "lane_");
    }
}
