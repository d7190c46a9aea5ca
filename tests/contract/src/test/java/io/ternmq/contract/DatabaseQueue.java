package io.ternmq.contract;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;

/** Instances in the databases that this process's tests share. Each test class has its own tables. */
final class DatabaseQueue {

    private DatabaseQueue() {}

    /** @param prefix the table prefix, in lower case */
    static TernMQBuilder of(DatabaseKind kind, String prefix) {
        return TernMQ.at(DatabaseServer.shared(kind).defaultUrl()).set("prefix", prefix);
    }
}
