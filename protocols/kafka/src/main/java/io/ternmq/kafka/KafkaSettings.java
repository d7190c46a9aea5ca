package io.ternmq.kafka;

import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.tls.ServerTls;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a node's Kafka listener.
 *
 * @param port 0 for any free port
 * @param isOptional whether the server runs without the listener if the port is in use
 * @param rack the node's zone; null for none
 * @param clusterName the cluster id of data that is older than the stored ids
 * @param allowsCertificateLogin whether a client certificate logs in the user that it names
 * @param createsTopics whether topics are auto-created
 * @param newTopicPartitions the partitions of a topic whose creator names no number
 * @param bodyBytesMax the largest value of a record
 * @param leaderOverlapMs how long a deposed leader may still serve reads, in a cluster
 * @param external null without an external address
 */
public record KafkaSettings(
        String host,
        int port,
        boolean isOptional,
        String advertisedHost,
        @Nullable String rack,
        String clusterName,
        ServerTls tls,
        boolean allowsCertificateLogin,
        boolean createsTopics,
        int newTopicPartitions,
        int bodyBytesMax,
        long leaderOverlapMs,
        @Nullable External external) {

    /**
     * The second listener, for clients that can reach only one address.
     *
     * @param isOptional whether the server runs without this listener if the port is in use
     * @param address leads to the port on any node
     */
    public record External(int port, boolean isOptional, HostPort address) {}
}
