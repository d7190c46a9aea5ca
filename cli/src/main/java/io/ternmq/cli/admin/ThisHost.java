package io.ternmq.cli.admin;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The local host name. */
final class ThisHost {

    /** On Linux, the host name is read from this file, because the fallback, a DNS lookup, may take seconds. */
    private static final Path NAME = Path.of("/proc/sys/kernel/hostname");

    private ThisHost() {}

    static String name() {
        try {
            return Files.readString(NAME).strip();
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
