package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Lanes of a queue in PostgreSQL. */
class PostgresLaneTest extends LaneContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.POSTGRESQL, "lane_");
    }
}
