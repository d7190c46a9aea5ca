package io.ternmq.checker.fault;

import static io.ternmq.checker.fault.Setup.BACKUPS;
import static io.ternmq.checker.fault.Setup.CLUSTER;
import static io.ternmq.checker.fault.Setup.DATABASE;
import static io.ternmq.checker.fault.Setup.FILE;
import static io.ternmq.checker.fault.Setup.SERVER;
import static io.ternmq.checker.fault.Setup.SITES;

import io.ternmq.checker.testbed.Procedures;
import io.ternmq.checker.testbed.Restores;
import java.util.List;
import java.util.function.Consumer;

/** What can go wrong. Each fault stays within what the manual promises to survive. */
@SuppressWarnings("ImmutableEnumChecker") // references to static methods, and immutable lists
public enum Fault {
    KILL(Scope.SHARED, ProcessFaults::kill, CLUSTER, SERVER, FILE, DATABASE, BACKUPS, SITES),
    RESTART(Scope.SHARED, ProcessFaults::restart, CLUSTER, SERVER, FILE, BACKUPS, SITES),
    PAUSE(Scope.SHARED, ProcessFaults::pause, CLUSTER, SERVER, FILE, DATABASE, SITES),
    CRASH_POINT(Scope.SHARED, ProcessFaults::crashPoint, CLUSTER, SERVER, FILE, BACKUPS, SITES),
    CLOCK_JUMP(Scope.SHARED, ProcessFaults::clockJump, CLUSTER, SERVER, FILE, DATABASE, BACKUPS),
    CLIENT_KILL(Scope.SHARED, ProcessFaults::killClient, CLUSTER, SERVER, DATABASE, SITES),
    CLIENT_PAUSE(Scope.SHARED, ProcessFaults::pauseClient, CLUSTER, SERVER, DATABASE),
    BURST(Scope.ALONE, Overload::burst, CLUSTER, SERVER),

    FULL_PARTITION(Scope.SHARED, NetworkFaults::isolate, CLUSTER, SERVER, DATABASE, SITES),
    PARTIAL_PARTITION(Scope.SHARED, NetworkFaults::cutOneLink, CLUSTER, SERVER, DATABASE),
    ONE_WAY_PARTITION(Scope.SHARED, NetworkFaults::cutOneWay, CLUSTER, SERVER, DATABASE),
    PACKET_LOSS(Scope.SHARED, NetworkFaults::losePackets, CLUSTER, SERVER, DATABASE),
    WITHHELD_RESPONSES(Scope.SHARED, NetworkFaults::withholdResponses, CLUSTER, SERVER, DATABASE),
    NEW_ADDRESSES(Scope.ALONE, NameFaults::moveAll, CLUSTER),
    DNS_OUTAGE(Scope.ALONE, NameFaults::loseDns, CLUSTER),

    STALLED_DISK(Scope.SHARED, DiskFaults::stall, CLUSTER, SERVER, FILE, DATABASE),
    SLOW_DISK(Scope.SHARED, DiskFaults::slowDown, CLUSTER, SERVER, FILE, DATABASE),
    FULL_DISK(Scope.SHARED, DiskFaults::fill, CLUSTER, SERVER, FILE, DATABASE),
    POWER_LOSS(Scope.SHARED, DiskFaults::cutPower, CLUSTER, SERVER, FILE, DATABASE, BACKUPS, SITES),
    LASTING_NODE_LOSS(Scope.ALONE, LastingFaults::loseNode, CLUSTER),
    LASTING_QUORUM_LOSS(Scope.ALONE, LastingFaults::loseQuorum, CLUSTER),
    LASTING_FULL_DISK(Scope.ALONE, LastingFaults::fillDisk, CLUSTER, SERVER),
    LASTING_STALLED_DISK(Scope.ALONE, LastingFaults::hangDisk, SERVER),

    INDEX_CORRUPTION(Scope.PROCEDURE, Corruption::ofDerivedFiles, CLUSTER, SERVER, FILE),
    LOG_CORRUPTION(Scope.PROCEDURE, Corruption::ofCommitLog, CLUSTER),
    INTERRUPTED_REPAIR(Scope.PROCEDURE, Corruption::interruptRepair, CLUSTER),
    RAFT_LOG_CORRUPTION(Scope.PROCEDURE, Corruption::ofRaftLog, CLUSTER),
    CORRUPTION_DURING_RESIZE(Scope.ALONE, StaleReplicas::corruptDuringResize, CLUSTER),

    LEADER_TRANSFER(Scope.SHARED, RaftFaults::transfer, CLUSTER),
    SPLIT_LEADERS(Scope.SHARED, RaftFaults::splitLeaders, CLUSTER),
    STALLED_VOTER(Scope.ALONE, RaftFaults::stallVoter, CLUSTER),
    NEW_SHARD_HANDOVER(Scope.ALONE, StaleReplicas::handOverNewShard, CLUSTER),
    COORDINATOR_CRASH(Scope.ALONE, TransactionFaults::crashCoordinator, CLUSTER, SERVER),
    PARTICIPANT_CRASH(Scope.ALONE, TransactionFaults::crashParticipant, CLUSTER),

    REPLACEMENT(Scope.PROCEDURE, fault -> procedures(fault).replace(fault.server()), CLUSTER),
    RESIZE(Scope.PROCEDURE, fault -> procedures(fault).resize(), CLUSTER),
    ADD_SHARD(Scope.PROCEDURE, fault -> procedures(fault).addShard(), CLUSTER, SERVER),
    RESCUE(Scope.ALONE, fault -> procedures(fault).rescue(), CLUSTER),
    RESTORE(Scope.ALONE, fault -> procedures(fault).restore(), CLUSTER, SERVER),
    /** Only in the first round. The run then starts on the released version. */
    UPGRADE(Scope.PROCEDURE, Upgrades::upgrade, CLUSTER, SERVER, FILE, DATABASE, SITES),

    // Only as steps of the target growth.
    FORM_CLUSTER(Scope.PROCEDURE, fault -> procedures(fault).formCluster()),
    EXTEND_TOPICS(Scope.PROCEDURE, fault -> procedures(fault).extendTopics()),
    ADD_NODES(Scope.PROCEDURE, fault -> procedures(fault).addNodes()),
    SET_REPLICAS(Scope.PROCEDURE, fault -> fault.note(procedures(fault).setReplicas())),
    LOST_ZONE(Scope.PROCEDURE, fault -> fault.note(procedures(fault).loseZone())),

    BACKUP(Scope.SHARED, fault -> fault.note(fault.servers().backups().attempt()), BACKUPS),
    POINT_IN_TIME_RESTORE(Scope.PROCEDURE, fault -> restores(fault).toPointInTime(), BACKUPS),
    TOPIC_RECOVERY(Scope.PROCEDURE, fault -> restores(fault).recoverTopic(), BACKUPS),
    LOST_DISKS(Scope.ALONE, fault -> restores(fault).afterLostDisks(), BACKUPS),

    SWITCHOVER(Scope.PROCEDURE, fault -> fault.database().switchOver(), DATABASE),
    ASYNCHRONOUS_FAILOVER(Scope.PROCEDURE, DatabaseFaults::failOver, DATABASE, SERVER),
    READ_ONLY(Scope.PROCEDURE, DatabaseFaults::readOnly, DATABASE),
    LOCKOUT(Scope.PROCEDURE, DatabaseFaults::lockOut, DATABASE),
    DEADLOCKS(Scope.SHARED, DatabaseFaults::deadlocks, DATABASE),

    PLANNED_SWITCH(Scope.ALONE, SiteFaults::switchAsPlanned, SITES),
    LOST_SITE(Scope.ALONE, SiteFaults::loseSite, SITES),
    ISOLATED_SITE(Scope.ALONE, SiteFaults::isolateSite, SITES),
    INTERRUPTED_PROMOTION(Scope.ALONE, SiteFaults::interruptPromotion, SITES),
    LASTING_CUT_LINK(Scope.ALONE, SiteFaults::cutLinkUntilNamed, SITES),
    FULL_DESTINATION(Scope.ALONE, SiteFaults::fillDestination, SITES),
    CUT_LINK(Scope.SHARED, SiteFaults::cutLink, SITES),
    KILLED_STANDBY(Scope.SHARED, SiteFaults::killStandby, SITES),
    KILLED_LEADER(Scope.SHARED, SiteFaults::killLeader, SITES),

    // Only for applications with an outbox.
    WRONG_SECRET(Scope.SHARED, OutboxFaults::wrongSecret, SERVER),
    LONG_OUTAGE(Scope.PROCEDURE, OutboxFaults::longOutage, SERVER);

    /** Which other faults may overlap it. */
    enum Scope {
        SHARED,
        /** It may destroy a copy of the data, so no other procedure may overlap it or the recovery from it. */
        PROCEDURE,
        /** A procedure that stops everything, or depends on exact timing. */
        ALONE
    }

    final Scope scope;
    private final Consumer<Injection> action;
    private final List<Setup> setups;

    Fault(Scope scope, Consumer<Injection> action, Setup... setups) {
        this.scope = scope;
        this.action = action;
        this.setups = List.of(setups);
    }

    private static Procedures procedures(Injection fault) {
        return new Procedures(fault.servers(), fault.random);
    }

    private static Restores restores(Injection fault) {
        return new Restores(fault.servers(), fault.random);
    }

    /** Returns whether it needs Kafka's transactions, across several shards. */
    public boolean needsTransactions() {
        return this == COORDINATOR_CRASH || this == PARTICIPANT_CRASH;
    }

    public boolean appliesTo(Setup setup) {
        return setups.contains(setup);
    }

    /** Returns once the fault is healed. */
    public void inject(Injection injection) {
        action.accept(injection);
        injection.onHealed();
    }
}
