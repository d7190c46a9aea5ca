package io.ternmq.protocol.send;

import io.ternmq.protocol.message.HostAddress;

/**
 * The shard that holds the original of a duplicate, if the duplicate was sent to a different one.
 *
 * @param storeHost the address in the offset ids of that shard's messages
 */
public record OtherBroker(String name, HostAddress storeHost) {}
