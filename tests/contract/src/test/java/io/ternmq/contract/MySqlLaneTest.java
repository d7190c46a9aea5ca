package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** Lanes of a queue in MySQL. */
@Tag("soak")
class MySqlLaneTest extends LaneContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "lane_");
    }
}
