package io.ternmq.protocol.remoting;

import io.ternmq.protocol.upgrade.FeatureLevel;
import java.util.List;

/**
 * A client's request to run one operation of the admin interface. The request and each argument are encoded by
 * {@code RecordCodec}.
 *
 * @param operation the operation's name, such as {@code topics.get}; empty to ask only for the shards and capabilities
 * @param broker the broker name of the shard to call; empty to call all shards
 * @param who the caller as user@host; written to the audit log if the server has no user accounts
 * @param featureLevel the number of the newest feature level that the client knows
 */
public record AdminCallRequest(String operation, String broker, String who, List<byte[]> arguments, int featureLevel) {
    public AdminCallRequest(String operation, String broker, String who, List<byte[]> arguments) {
        this(operation, broker, who, arguments, FeatureLevel.NEWEST.number());
    }
}
