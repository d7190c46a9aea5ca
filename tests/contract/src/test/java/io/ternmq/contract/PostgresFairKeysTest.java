package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Fair keys of a queue in PostgreSQL. */
class PostgresFairKeysTest extends FairKeysContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.POSTGRESQL, "fair_");
    }
}
