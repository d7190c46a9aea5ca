package io.ternmq.cli.doctor;

import io.ternmq.admin.NodeReport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/** Checks an advertised address as a client on this machine would use it. */
public final class AddressCheck {
    private static final String CHECK = "address";
    private static final String REMEDY = "set server.advertise to a name that clients can reach, and open its port;"
            + " behind a load balancer, see docs/operate/deploy.md";

    private AddressCheck() {}

    /** Connects to the address that the server gives to clients in its routes. */
    public static Finding ofRoute(String host, int port, Duration timeout) {
        String address = host + ":" + port;
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
            return Finding.ok(CHECK, "the advertised address " + address + " is reachable from this machine");
        } catch (IOException unreachable) {
            return Finding.fail(
                    CHECK,
                    "the advertised address " + address + " is unreachable from this machine: " + unreachable,
                    REMEDY);
        }
    }

    static Finding ofListener(NodeReport.Listener listener) {
        String host = listener.advertisedHost();
        boolean isLoopback = host.equals("localhost") || host.startsWith("127.") || host.equals("::1");
        if (!listener.isRemotelyReachable()) {
            return Finding.ok(CHECK, "listens on loopback only, and advertises " + host);
        }
        return isLoopback
                ? Finding.warn(CHECK, "advertises " + host + ", which clients on other machines cannot use", REMEDY)
                : Finding.ok(CHECK, "advertises " + host);
    }
}
