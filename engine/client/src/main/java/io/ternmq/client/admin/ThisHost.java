package io.ternmq.client.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The local host name. */
final class ThisHost {

    /** On Linux, the host name is read from this file, because the fallback, a DNS lookup, may take seconds. */
    private static final Path FILE = Path.of("/proc/sys/kernel/hostname");

    /** Looked up once, when the first admin request needs it. */
    static final String NAME = lookUp();

    private ThisHost() {}

    private static String lookUp() {
        try {
            return Files.readString(FILE).strip();
        } catch (IOException anotherSystem) {
            return fromNetwork();
        }
    }

    private static String fromNetwork() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException nameless) {
            return "?";
        }
    }
}
