package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Administration of a queue in PostgreSQL. */
class PostgresAdminTest extends AdminContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.POSTGRESQL, "administered_");
    }
}
