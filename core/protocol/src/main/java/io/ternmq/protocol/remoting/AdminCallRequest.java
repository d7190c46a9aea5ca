package io.ternmq.protocol.remoting;

import java.util.List;

/**
 * A client's call of an operation of the admin interface. The request and each argument are encoded by {@code RecordCodec}.
 *
 * @param operation such as {@code topics.get}; empty to ask only for the shards and capabilities
 * @param broker the one shard to call; empty for all
 * @param who the caller as user@host, for the audit log of a server without users
 */
public record AdminCallRequest(String operation, String broker, String who, List<byte[]> arguments) {}
