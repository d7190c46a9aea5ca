package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Lanes of a queue in MariaDB. */
class MariaDbLaneTest extends LaneContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MARIADB, "lane_");
    }
}
