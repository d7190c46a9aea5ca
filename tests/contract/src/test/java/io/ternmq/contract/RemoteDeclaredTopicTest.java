package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Declared topics of a queue on a server. */
class RemoteDeclaredTopicTest extends DeclaredTopicContract {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
