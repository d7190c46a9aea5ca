package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Topic attributes of a queue in PostgreSQL. */
class PostgresDeclaredTopicTest extends DeclaredTopicContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.POSTGRESQL, "declared_");
    }
}
