package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;

/** Administration of a queue in MariaDB. */
class MariaDbAdminTest extends AdminContract {

    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MARIADB, "administered_");
    }
}
