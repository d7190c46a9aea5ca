package io.ternmq.checker.workload;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** What a run can switch off. Plain sends and a consumer of the Java API always run. */
public enum Workload {
    // Each protocol joins those of the following workloads that it supports.
    REMOTING,
    GRPC,
    HTTP,
    MQTT,
    KAFKA,

    ORDERED,
    DELAYS,
    /** Of delayed messages, by their handles and as keyed jobs. */
    CANCELLATIONS,
    /** With dead letters, which an operator resends. */
    RETRIES,
    TRANSACTIONS,
    DEDUPLICATION,
    FILTERS,

    // Operations of administrators.
    PURGES,
    DELETIONS,
    GROUP_SETTINGS,
    PARTITION_COUNTS,

    BULK,
    PRIORITIES,
    RECEIVERS,
    BROADCAST,
    BATCH_HANDLERS,
    RETENTION,
    COMPACTION,
    SCHEDULES,
    LANES,
    USERS,
    SHARE_GROUPS,
    LIBRDKAFKA,
    /** From Kafka's producer to a consumer of every protocol, whether or not that protocol's workload runs. */
    RECORD_BATCHES,

    OUTBOX,
    /** A consume-transform-produce loop with Kafka's transactional producer. */
    KAFKA_TRANSACTIONS,
    /** Transfers between accounts, with exactly-once processing. */
    KAFKA_STREAMS,
    /** Beside a topic that expires within seconds, on small disks with small segments. */
    ARCHIVE,
    /** Bursts for a group whose keys have a concurrency limit. */
    FAIR_KEYS;

    /** Drawn last and in this order, so that recorded seeds keep their other workloads. */
    private static final List<Workload> DRAWN_LAST =
            List.of(RECORD_BATCHES, KAFKA_TRANSACTIONS, KAFKA_STREAMS, ARCHIVE, FAIR_KEYS);

    /** Compaction needs a server with a retention of seconds, which would delete dead letters and MQTT's queues. */
    public static final Set<Workload> EXCLUDED_BY_COMPACTION = Set.of(RETRIES, MQTT);

    /** Keeps each candidate with a chance of one half, because constant activity hides some faults (swarm testing). */
    public static Set<Workload> draw(long seed, Set<Workload> candidates) {
        var random = new Random(Long.hashCode(seed * 0xBF58476D1CE4E5B9L));
        Set<Workload> drawn = EnumSet.complementOf(EnumSet.copyOf(DRAWN_LAST));
        drawn.removeIf(workload -> random.nextBoolean() || !candidates.contains(workload));
        if (conflict(drawn)) {
            drawn.removeAll(random.nextBoolean() ? EXCLUDED_BY_COMPACTION : Set.of(COMPACTION));
        }
        for (Workload workload : DRAWN_LAST) {
            if (random.nextBoolean() && candidates.contains(workload)) {
                drawn.add(workload);
            }
        }
        return drawn;
    }

    public static boolean conflict(Collection<Workload> workloads) {
        return workloads.contains(COMPACTION) && !Collections.disjoint(workloads, EXCLUDED_BY_COMPACTION);
    }
}
