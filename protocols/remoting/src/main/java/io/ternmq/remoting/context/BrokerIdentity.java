package io.ternmq.remoting.context;

import io.ternmq.protocol.message.HostAddress;

/**
 * A broker's names and address as clients see them.
 *
 * @param clusterName the cluster name
 * @param brokerName the broker name; clients see each shard as a broker
 * @param address the advertised host:port
 * @param storeHost the same address in binary form, for records and message ids
 */
public record BrokerIdentity(String clusterName, String brokerName, String address, HostAddress storeHost) {}
