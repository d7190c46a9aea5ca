package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Administration of a queue on a server. */
class RemoteAdminTest extends AdminContract {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
