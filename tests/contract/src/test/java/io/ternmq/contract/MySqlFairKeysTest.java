package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** Fair keys of a queue in MySQL. */
@Tag("soak")
class MySqlFairKeysTest extends FairKeysContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "fair_");
    }
}
