package io.ternmq.remoting;

import io.ternmq.protocol.remoting.RequestCode;
import java.util.HashMap;
import java.util.Map;

/** RocketMQ request codes that are not supported, each with the reason. */
final class UnsupportedRequests {
    /** Keyed by request code. */
    static final Map<Integer, String> REASONS = reasons();

    private UnsupportedRequests() {}

    private static Map<Integer, String> reasons() {
        Map<Integer, String> reasons = new HashMap<>();
        add(
                reasons,
                "brokers do not register with a name server; each server serves its own routes",
                103,
                104,
                322,
                901,
                904,
                905,
                906);
        add(reasons, "this server is not a standby", RequestCode.TERN_STANDBY_STATUS);
        add(reasons, "it is a server-to-client request", 39, 40, 220, 221, 326);
        add(reasons, "use requests 14 and 30 to query offsets", 13);
        add(reasons, "client settings are managed by the client", 47);
        add(reasons, "use request 400 to query a group's consume mode", 402);
        add(reasons, "leases are stored in the log and need no rollback", 200_056);
        add(reasons, "data is deleted by retention only", 27);
        add(reasons, "use request 206 to list topics and 351 to describe one", 22, 23);
        add(reasons, "this state is stored in the log in a different form", 45, 60);
        add(reasons, "consumers cannot be controlled remotely; disable the group in its settings", 209, 210, 213);
        add(reasons, "use request 222 to reset offsets", 211, 212);
        add(reasons, "use request 300 to list the consumer groups of a topic", 214);
        add(reasons, "filter servers and filter classes are not supported; use SQL92 expressions", 301, 302);

        add(reasons, "a group can only be disabled as a whole, in its settings", 353);
        add(reasons, "RocksDB is not used", 354, 355);
        add(reasons, "broker containers are not supported", 902, 903);
        add(reasons, "there are no replicas", 907, 908);
        for (int code = 1_001; code <= 1_013; code++) {
            add(reasons, "there are no replicas and no controller", code);
        }
        add(reasons, "there is no cold data flow control; cold reads use dedicated threads", 2_001, 2_002, 2_003);
        add(reasons, "read-ahead is managed by the operating system", 2_004);
        add(reasons, "there is only one timer engine", 5_001);
        for (int code = 200_070; code <= 200_079; code++) {
            add(reasons, "lite topics are not supported", code);
        }
        return Map.copyOf(reasons);
    }

    private static void add(Map<Integer, String> reasons, String reason, int... codes) {
        for (int code : codes) {
            reasons.put(code, reason);
        }
    }
}
