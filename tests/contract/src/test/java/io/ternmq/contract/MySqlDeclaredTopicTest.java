package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** Topic attributes of a queue in MySQL. */
@Tag("soak")
class MySqlDeclaredTopicTest extends DeclaredTopicContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.MYSQL, "declared_");
    }
}
