package io.ternmq.log;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Loopback ports that stay free while a test does not listen on them. They lie below the ephemeral range, and the UDP
 * port of the same number reserves each against other test processes until this one ends.
 */
public final class FreePorts {
    private static final int FIRST = 11_000;
    private static final int END = 14_000;
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private static int next = FIRST;

    private FreePorts() {}

    public static synchronized int take() {
        while (next < END) {
            int port = next++;
            if (reserve(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port from " + FIRST + " to " + (END - 1));
    }

    private static boolean reserve(int port) {
        try {
            RESERVATIONS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
