package io.ternmq.grpc;

import io.ternmq.protocol.limit.Rate;
import io.ternmq.tls.ServerTls;
import java.util.Optional;

/**
 * Configuration of the gRPC server.
 *
 * @param host the bind address
 * @param port the port; 0 picks a free one
 * @param advertisedHost the address advertised to clients that do not send the endpoint they used
 * @param brokerName the broker name that clients see
 * @param tls the server's TLS configuration
 * @param limits the server's limits
 * @param sendRate the send rate limit per connection
 */
public record GrpcSettings(
        String host,
        int port,
        String advertisedHost,
        String brokerName,

        ServerTls tls,
        GrpcLimits limits,
        Rate sendRate) {
    /** The default gRPC port of RocketMQ's proxy. */
    public static final int PORT = 8081;

    /** Returns the default settings for the given address. */
    public static GrpcSettings of(String host, int port) {
        return new GrpcSettings(
                host,
                port,
                host,
                "broker-a",
                new ServerTls(Optional.empty(), false),
                GrpcLimits.DEFAULT,
                Rate.UNLIMITED);
    }

    public GrpcSettings at(int newPort, String newAdvertisedHost) {
        return new GrpcSettings(host, newPort, newAdvertisedHost, brokerName, tls, limits, sendRate);
    }

    public GrpcSettings withLimits(GrpcLimits newLimits) {
        return new GrpcSettings(host, port, advertisedHost, brokerName, tls, newLimits, sendRate);
    }

    public GrpcSettings withTls(ServerTls newTls) {
        return new GrpcSettings(host, port, advertisedHost, brokerName, newTls, limits, sendRate);
    }

    public GrpcSettings withSendRate(Rate newRate) {
        return new GrpcSettings(host, port, advertisedHost, brokerName, tls, limits, newRate);
    }
}
