package io.ternmq.server;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;

/** Opens a queue of any kind. A server's client gets long timeouts, because a busy machine exceeds the defaults. */
public final class PatientClient {
    private PatientClient() {}

    public static TernMQBuilder at(String address) {
        TernMQBuilder client = TernMQ.at(address);
        return address.startsWith("tern") ? client.set("request.timeout", "60s").set("connect.timeout", "60s") : client;
    }

    public static TernMQ open(String address) {
        return at(address).open();
    }
}
