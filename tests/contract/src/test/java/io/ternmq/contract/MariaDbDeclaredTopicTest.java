package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Topic attributes of a queue in MariaDB. */
class MariaDbDeclaredTopicTest extends DeclaredTopicContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MARIADB, "declared_");
    }
}
