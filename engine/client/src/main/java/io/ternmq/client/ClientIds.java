package io.ternmq.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.ThreadLocalRandom;

/** Generates default client ids. */
final class ClientIds {

    private ClientIds() {}

    /** Returns host, process id and a random number, so that each instance has a distinct id. */
    static String next() {
        long random = ThreadLocalRandom.current().nextLong() & 0xFFFF_FFFFL;
        return host() + '@' + ProcessHandle.current().pid() + '#' + Long.toHexString(random);
    }

    private static String host() {
        try {
            return InetAddress.getLocalHost().getHostAddress();
        } catch (UnknownHostException unnamed) {
            return "localhost";
        }
    }
}
