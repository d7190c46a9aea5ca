package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Fair keys of a queue on a server. */
@Tag("slow")
class RemoteFairKeysTest extends FairKeysContract {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
