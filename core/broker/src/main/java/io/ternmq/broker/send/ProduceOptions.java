package io.ternmq.broker.send;

import io.ternmq.protocol.message.HostAddress;

/**
 * The options that apply to all sends of one protocol adapter.
 *
 * @param storeHost the store host written into records
 * @param clusterName added to request messages so that replies can be routed; may be empty
 * @param autoCreateTopics whether a send auto-creates its topic
 */
public record ProduceOptions(HostAddress storeHost, String clusterName, boolean autoCreateTopics) {}
