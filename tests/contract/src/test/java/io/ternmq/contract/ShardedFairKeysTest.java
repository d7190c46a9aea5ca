package io.ternmq.contract;

import io.ternmq.TernMQBuilder;
import io.ternmq.server.settings.ServerSetting;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Fair keys of a queue on a server with three shards, which needs a fixed port. */
@Tag("slow")
class ShardedFairKeysTest extends FairKeysContract {

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer(
            Map.of(ServerSetting.SHARDS, "3", ServerSetting.BROKER_PORT, "14540", ServerSetting.GRPC_ENABLED, "false"));

    @Override
    TernMQBuilder queue() {
        return SERVER.queue();
    }
}
