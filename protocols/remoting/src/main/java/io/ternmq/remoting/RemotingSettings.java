package io.ternmq.remoting;

import io.ternmq.remoting.connection.RemotingLimits;
import io.ternmq.tls.ServerTls;
import java.util.Optional;

/**
 * Configuration of the remoting server.
 *
 * @param host the bind address
 * @param nameServerPort the port for route lookups; 0 uses the broker port
 * @param brokerPort the port for sends and pulls; 0 picks a free port. This port and the VIP port, which is 2 lower,
 *     both serve all request types
 * @param advertisedHost the address advertised to clients
 * @param clusterName the cluster name that clients see
 * @param brokerName the broker name that clients see; must never change, because clients identify queues by it
 * @param tls the server's TLS configuration
 * @param limits the connection limits
 */
public record RemotingSettings(
        String host,
        int nameServerPort,
        int brokerPort,
        String advertisedHost,
        String clusterName,
        String brokerName,

        ServerTls tls,
        RemotingLimits limits) {
    /** RocketMQ's default name server port. */
    public static final int NAME_SERVER_PORT = 9876;

    /** RocketMQ's default broker port. */
    public static final int BROKER_PORT = 10911;

    private static final int PORT_MAX = 65_535;

    public RemotingSettings {
        checkPort("nameServerPort", nameServerPort);
        checkPort("brokerPort", brokerPort);
        if (brokerPort == 1 || brokerPort == 2) {
            throw new IllegalArgumentException("brokerPort: " + brokerPort + " (expected: 3.." + PORT_MAX + ")");
        }
    }

    /** Returns the default settings, with {@code host} as both bind and advertised address. */
    public static RemotingSettings of(String host, int nameServerPort, int brokerPort) {
        return new RemotingSettings(
                host,
                nameServerPort,
                brokerPort,
                host,
                "DefaultCluster",
                "broker-a",
                new ServerTls(Optional.empty(), false),
                RemotingLimits.DEFAULT);
    }

    public RemotingSettings withLimits(RemotingLimits newLimits) {
        return new RemotingSettings(
                host, nameServerPort, brokerPort, advertisedHost, clusterName, brokerName, tls, newLimits);
    }

    private static void checkPort(String name, int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException(name + ": " + port + " (expected: 0.." + PORT_MAX + ")");
        }
    }
}
