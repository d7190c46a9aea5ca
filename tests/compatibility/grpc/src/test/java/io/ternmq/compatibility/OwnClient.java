package io.ternmq.compatibility;

import io.ternmq.Message;
import io.ternmq.TernMQ;

/** This project's client, which knows all nodes of a cluster. */
final class OwnClient implements AutoCloseable {
    private final TernMQ mq;
    private final String topic;

    /** @param addresses with commas between them */
    OwnClient(String addresses, String topic) {
        this.mq = TernMQ.open("tern://" + addresses);
        this.topic = topic;
    }

    long send(String body) {
        return mq.send(Message.to(topic).body(body)).offset();
    }

    @Override
    public void close() {
        mq.close();
    }
}
