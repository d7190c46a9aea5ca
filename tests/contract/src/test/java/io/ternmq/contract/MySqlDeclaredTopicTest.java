package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Topic attributes of a queue in MySQL. */
class MySqlDeclaredTopicTest extends DeclaredTopicContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "declared_");
    }
}
