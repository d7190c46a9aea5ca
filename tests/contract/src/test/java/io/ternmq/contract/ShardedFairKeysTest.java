package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Fair keys of a queue on a server with three shards. */
@Tag("slow")
class ShardedFairKeysTest extends FairKeysContract {

    @RegisterExtension
    static final RemoteServer SERVER = RemoteServer.withShards(3);

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
