package io.ternmq.checker;

import io.ternmq.checker.fault.Fault;
import io.ternmq.checker.fault.Setup;
import io.ternmq.checker.testbed.Applications;
import io.ternmq.checker.testbed.DatabaseTarget;
import io.ternmq.checker.testbed.FileTarget;
import io.ternmq.checker.testbed.ServerTarget;
import io.ternmq.checker.testbed.ServerTarget.Layout;
import io.ternmq.checker.testbed.Target;
import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import io.ternmq.checker.workload.Workload;
import io.ternmq.jdbc.server.DatabaseKind;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The targets that a run can name. */
enum Deployment {
    /** Three nodes and one shard. */
    CLUSTER(Setup.CLUSTER),
    /** Three nodes and three shards. */
    SHARDS(Setup.CLUSTER),
    /** Four nodes, three shards and three replicas. */
    SPREAD(Setup.CLUSTER),
    /** Three nodes with small disks of different sizes, two shards, an archive and running backups. */
    UNEQUAL_DISKS(Setup.CLUSTER),
    /** Three nodes that are known by name, and one shard. */
    NAMES(Setup.CLUSTER),
    /** One server that grows to three shards on five nodes in three zones, and then loses a zone. */
    GROWTH(Setup.CLUSTER),
    /** A standalone server with one or two shards. */
    SERVER(Setup.SERVER),
    FILE(Setup.FILE),
    POSTGRESQL(Setup.DATABASE),
    MYSQL(Setup.DATABASE),
    MARIADB(Setup.DATABASE),
    /** A standalone server with one or two shards, or three nodes in a quarter of the seeds. */
    BACKUPS(Setup.BACKUPS),
    /** A standalone server, and applications that send through an outbox in PostgreSQL. */
    OUTBOX(Setup.SERVER),
    /** The same with MySQL. */
    OUTBOX_MYSQL(Setup.SERVER),
    /** A standalone server with one or two shards, and a standby at a second site. */
    SITES(Setup.SITES),
    /** Three nodes with two or three shards, and a standby at a second site. */
    CLUSTER_SITES(Setup.SITES),
    /** Like {@link #SITES}, with RocketMQ's client and an outbox in PostgreSQL, whose database outlives both sites. */
    OUTBOX_SITES(Setup.SITES);

    /** The other workloads need what a failover does not promise, such as offsets that are never reused. */
    private static final Set<Workload> OF_SITES = Set.of(
            Workload.HTTP,
            Workload.GRPC,
            Workload.MQTT,
            Workload.KAFKA,
            Workload.ORDERED,
            Workload.DELAYS,
            Workload.CANCELLATIONS,
            Workload.TRANSACTIONS,
            Workload.DEDUPLICATION,
            Workload.BULK,
            Workload.RECEIVERS,
            Workload.BROADCAST,
            Workload.RETENTION,
            Workload.USERS,
            Workload.SHARE_GROUPS,
            Workload.KAFKA_TRANSACTIONS,
            Workload.ARCHIVE);

    private static final Set<Workload> OF_OUTBOX_SITES =
            Set.of(Workload.REMOTING, Workload.OUTBOX, Workload.DELAYS, Workload.DEDUPLICATION, Workload.ARCHIVE);

    final Setup setup;

    Deployment(Setup setup) {
        this.setup = setup;
    }

    boolean hasOutbox() {
        return hasSecondApplication() || this == OUTBOX_SITES;
    }

    boolean hasSecondApplication() {
        return this == OUTBOX || this == OUTBOX_MYSQL;
    }

    /** Returns whether it has so many processes that they could starve one that starts. */
    boolean isCrowded() {
        return this == GROWTH || setup == Setup.SITES;
    }

    boolean survives(Fault fault) {
        return fault.appliesTo(setup)
                && switch (fault) {
                    // They wait for a minute, and can truncate the binary log that a standby needs.
                    case FULL_DISK -> this != MYSQL && this != MARIADB;
                    // They need other protocols.
                    case BURST -> !hasOutbox() && this != NAMES;
                    case NEW_ADDRESSES, DNS_OUTAGE -> this == NAMES;
                    case KILLED_LEADER -> this == CLUSTER_SITES;
                    case WRONG_SECRET, LONG_OUTAGE -> hasOutbox();
                    case ASYNCHRONOUS_FAILOVER -> database().isPresent();
                    case SPLIT_LEADERS -> this != CLUSTER && this != NAMES;
                    // The topics of transactions stay in the shards that exist at the start.
                    case COORDINATOR_CRASH, PARTICIPANT_CRASH ->
                        this != CLUSTER && this != NAMES && this != GROWTH && !hasOutbox();
                    // Growth has steps of its own for them. An outbox is upgraded on the targets with one site.
                    case RESIZE, ADD_SHARD, UPGRADE -> this != GROWTH && this != OUTBOX_SITES;
                    // It begins as a single server, and ends without a zone.
                    case LASTING_NODE_LOSS, LASTING_QUORUM_LOSS, LASTING_FULL_DISK -> this != GROWTH;
                    // They need every node to store every shard.
                    case CORRUPTION_DURING_RESIZE, NEW_SHARD_HANDOVER -> this == CLUSTER || this == SHARDS;
                    default -> true;
                };
    }

    Optional<DatabaseKind> database() {
        if (hasOutbox()) {
            return Optional.of(this == OUTBOX_MYSQL ? DatabaseKind.MYSQL : DatabaseKind.POSTGRESQL);
        }
        return setup == Setup.DATABASE ? Optional.of(DatabaseKind.valueOf(name())) : Optional.empty();
    }

    boolean serves(Workload workload) {
        if (setup == Setup.SITES) {
            return (hasOutbox() ? OF_OUTBOX_SITES : OF_SITES).contains(workload);
        }
        // The retries of other protocols get new ids, which once cannot recognize.
        boolean hasAllProtocols = setup == Setup.CLUSTER || (setup == Setup.SERVER && !hasOutbox());
        return switch (workload) {
            case LIBRDKAFKA -> hasAllProtocols && this != NAMES; // kcat cannot read Java's hosts file
            case REMOTING, GRPC, MQTT, KAFKA, SHARE_GROUPS, RECORD_BATCHES, USERS -> hasAllProtocols;
            case KAFKA_TRANSACTIONS, KAFKA_STREAMS -> hasAllProtocols;
            case COMPACTION -> hasAllProtocols || setup == Setup.FILE;
            case HTTP -> setup != Setup.FILE && !hasOutbox();
            case OUTBOX -> database().isPresent();
            case ARCHIVE -> database().isEmpty();
            default -> true;
        };
    }

    /**
     * @param first the version that stores the messages at first
     * @param current the version under test
     */
    Target create(
            Testbed testbed,
            Applications applications,
            ServerTarget.Needs needs,
            Version first,
            Version current,
            Random random) {
        if (setup == Setup.FILE) {
            return new FileTarget(testbed, applications, first);
        }
        if (setup == Setup.DATABASE) {
            return new DatabaseTarget(testbed, applications, database().orElseThrow(), first);
        }
        Layout layout = switch (this) {
            case CLUSTER -> new Layout(3, 1, 0);
            case NAMES -> new Layout(3, 1, 0, false, true);
            case SHARDS -> new Layout(3, 3, 0);
            case SPREAD -> new Layout(4, 3, 3);
            case UNEQUAL_DISKS -> new Layout(3, 2, 0);
            case CLUSTER_SITES -> new Layout(3, 2 + random.nextInt(2), 0);
            case GROWTH -> new Layout(1, 1, 0, true);
            case BACKUPS -> random.nextInt(4) == 0 ? new Layout(3, 1, 0) : new Layout(1, 1 + random.nextInt(2), 0);
            default -> new Layout(1, needs.shards() ? 2 : 1 + random.nextInt(2), 0);
        };

        return new ServerTarget(testbed, applications, layout, needs, first, current, random);
    }
}
