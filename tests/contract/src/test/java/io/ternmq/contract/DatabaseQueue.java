package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;

/** Queues in the databases that the tests of this process share; each class has tables of its own. */
final class DatabaseQueue {

    private DatabaseQueue() {}

    /** @param prefix of the tables, in lower case */
    static TernMQBuilder of(DatabaseKind kind, String prefix) {
        return TernMQ.at(DatabaseServer.shared(kind).defaultUrl()).set("prefix", prefix);
    }
}
