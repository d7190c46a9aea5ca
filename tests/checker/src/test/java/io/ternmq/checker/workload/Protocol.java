package io.ternmq.checker.workload;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** The protocols that workloads use. */
enum Protocol {
    JAVA,
    REMOTING,
    GRPC,
    HTTP,
    MQTT,
    KAFKA;

    static List<Protocol> of(Set<Workload> workloads) {
        return Stream.of(values())
                .filter(protocol -> protocol == JAVA || workloads.contains(Workload.valueOf(protocol.name())))
                .toList();
    }

    /** Returns the name of this protocol's own topic, group or actor. */
    String name(String purpose) {
        return purpose + "-" + name().toLowerCase(Locale.ROOT);
    }
}
