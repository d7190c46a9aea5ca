package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** A queue in MySQL. */
@Tag("soak")
class MySqlConsumeTest extends ConsumeContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "consume_");
    }
}
