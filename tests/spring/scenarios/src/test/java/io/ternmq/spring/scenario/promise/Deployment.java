package io.ternmq.spring.scenario.promise;

import io.ternmq.jdbc.server.DatabaseKind;

/** The engines, each with a way in which a send can be part of a transaction there. */
enum Deployment {
    MEMORY_WITH_CHECKER(null),
    FILE_WITH_OUTBOX(DatabaseKind.MARIADB),
    SERVER_WITH_OUTBOX(DatabaseKind.POSTGRESQL),
    SERVER_AFTER_COMMIT(null),
    POSTGRESQL(DatabaseKind.POSTGRESQL),
    MARIADB(DatabaseKind.MARIADB),
    MYSQL(DatabaseKind.MYSQL);

    /** The application's database; null for H2, which can hold neither a queue nor an outbox. */
    final DatabaseKind database;

    Deployment(DatabaseKind database) {
        this.database = database;
    }

    boolean isServer() {
        return this == SERVER_WITH_OUTBOX || this == SERVER_AFTER_COMMIT;
    }

    boolean isEmbedded() {
        return this == MEMORY_WITH_CHECKER || this == FILE_WITH_OUTBOX;
    }

    /** A prepared message cannot be delayed, and a cancellation cannot be prepared. */
    boolean prepares() {
        return this == MEMORY_WITH_CHECKER;
    }
}
