package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Lanes of a queue in MySQL. */
class MySqlLaneTest extends LaneContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "lane_");
    }
}
