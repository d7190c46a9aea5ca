package io.ternmq.bench.compare;

import java.util.ArrayList;
import java.util.List;

/**
 * Wraps a command so that its process starts in a new Linux session (setsid). Linux divides CPU time first among
 * sessions and only then among the threads of each session, as it does for services and containers. A server with 300
 * threads therefore gets no larger share of the CPU than its client.
 */
final class OwnSession {
    private OwnSession() {}

    static List<String> of(List<String> command) {
        List<String> inSession = new ArrayList<>(List.of("setsid"));
        inSession.addAll(command);
        return inSession;
    }
}
