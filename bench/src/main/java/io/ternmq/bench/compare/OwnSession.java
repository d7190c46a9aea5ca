package io.ternmq.bench.compare;

import java.util.ArrayList;
import java.util.List;

/**
 * Starts a process in a new session. Linux divides CPU time among sessions first and then among their threads, as it
 * does for services and containers, so a server with 300 threads gets no more than its client.
 */
final class OwnSession {
    private OwnSession() {}

    static List<String> of(List<String> command) {
        List<String> inSession = new ArrayList<>(List.of("setsid"));
        inSession.addAll(command);
        return inSession;
    }
}
