package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import org.junit.jupiter.api.Tag;

/** Topic attributes of a queue in PostgreSQL behind PgBouncer. */
@Tag("soak")
class PgBouncerDeclaredTopicTest extends DeclaredTopicContract {
    @Override
    TernMQBuilder queue() {
        return DatabaseQueue.of(DatabaseKind.PGBOUNCER, "declared_");
    }
}
