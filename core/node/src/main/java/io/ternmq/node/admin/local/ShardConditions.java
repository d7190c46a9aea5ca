package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.problem.ClusterRules;
import io.ternmq.admin.problem.GroupRules;
import io.ternmq.admin.problem.NodeRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.RetentionRules;
import io.ternmq.admin.problem.RetentionRules.Loss;
import io.ternmq.admin.problem.RetentionRules.OverdueBacklog;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Follower;
import io.ternmq.node.LocalShard;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.SiteFence;
import io.ternmq.shard.retention.ExpiredCounts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Reads the problems that a shard's leader knows. Does not wait for the shard's thread, which may hang. */
record ShardConditions(LocalShard shard, AdminSettings settings) {
    private static final long MIB = 1024 * 1024;

    /** Returns the problems of the shard's log. */
    List<HealthProblem> ofLog() {
        Broker broker = shard.broker();
        ShardStats stats = broker.stats();
        if (stats.stoppedReason() != null) {
            return List.of(
                    problem(ProblemKind.SHARD_STOPPED, stats.stoppedReason().replaceFirst("^shard: ", "")));
        }
        List<HealthProblem> problems = new ArrayList<>();
        String readOnly = broker.readOnlyReason();
        if (readOnly != null) {
            problems.add(problem(ProblemKind.READ_ONLY, "read-only: " + readOnly));
        }
        if (broker.catalog().table().contains(SiteFence.KEY)) {
            problems.add(
                    problem(ProblemKind.SITE_FENCED, "fenced: a standby was promoted, and has replaced this site"));
        }
        if (stats.corruptionCount() > 0) {
            problems.add(problem(
                    ProblemKind.CORRUPTION,
                    "corruption: " + stats.corruptionCount()
                            + (stats.corruptionCount() == 1 ? " range of the log is" : " ranges of the log are")
                            + " unreadable"));
        }
        return Collections.unmodifiableList(problems);
    }

    /** Returns the problems that are not those of this node's machine. */
    List<HealthProblem> ofCluster() {
        Broker broker = shard.broker();
        List<HealthProblem> problems = new ArrayList<>(ofLog());
        problems.addAll(GroupRules.permitsStalled(broker.shard().leases().permitStalls()));
        long aheadMs = broker.timeAheadMs();
        if (aheadMs > ClusterRules.SKEW_MS_MAX) {
            problems.add(
                    problem(
                            ProblemKind.CLOCK_BEHIND,
                            "clock: it is " + aheadMs
                                    + " ms behind the log's time, because this clock was set back, or a leader's clock was ahead"));
        }
        for (Follower node : broker.followers()) {
            ClusterRules.follower(
                            nodeAddress(node.address()),
                            node.silentMs(),
                            node.behind(),
                            node.behindMs(),
                            shard.clock().time())
                    .ifPresent(problems::add);
        }
        String keyProblem = broker.authentication().keyProblemOfOtherNodes();
        if (keyProblem != null && shard.number() == 0) {
            problems.add(ProblemKind.KEY_MISMATCH.at("other nodes", keyProblem));
        }
        return problems;
    }

    /** Returns what retention keeps for groups and has taken from them, with one problem for a group in all shards. */
    static List<HealthProblem> ofRetention(List<LocalShard> shards) {
        List<OverdueBacklog> overdue = new ArrayList<>();
        List<Loss> losses = new ArrayList<>();
        long nowMs = 0;
        for (LocalShard shard : shards) {
            overdue.addAll(shard.broker().shard().overdue());
            losses.addAll(ExpiredCounts.recent(shard.broker().catalog().table()));
            nowMs = Math.max(nowMs, shard.timeMs());
        }
        return Merges.concat(RetentionRules.overdue(overdue), RetentionRules.lost(losses, nowMs));
    }

    /** Names no topic, because a topic's name is not for everyone who may read the health. */
    Optional<HealthProblem> ofDisk() {
        Broker broker = shard.broker();
        ShardSpace space = broker.space();
        long freeBytes = Math.min(space.freeBytes(), space.quorumFreeBytes());
        if (!space.isFull() && freeBytes - space.reservedBytes() >= settings.reserveBytes()) {
            return Optional.empty();
        }
        if (space.freeBytes() - space.reservedBytes() >= settings.reserveBytes()
                && freeBytes < space.freeBytes()
                && !space.quorumFollower().isEmpty()) {
            String follower = nodeAddress(space.quorumFollower());
            String use = " (on " + follower + ", a follower that the quorum needs; the log takes "
                    + broker.stats().logBytes() / MIB + " MiB, of which " + space.deadBytes() / MIB
                    + " MiB can be freed)";
            return Optional.of(NodeRules.space(space.isFull(), freeBytes, space.reservedBytes(), use)
                    .onNode(follower));
        }
        long logBytes = broker.stats().logBytes() + space.graceBytes();
        long usedBytes = broker.diskUse().totalBytes() - space.freeBytes();
        String use = " (the log takes " + logBytes / MIB + " MiB, of which " + space.reclaimableBytes() / MIB
                + " MiB can be freed" + holders(space) + ", and indexes and other files "
                + Math.max(0, usedBytes - logBytes) / MIB + " MiB)";
        return Optional.of(NodeRules.space(space.isFull(), space.freeBytes(), space.reservedBytes(), use));
    }

    private static String holders(ShardSpace space) {
        long keptMib = (space.graceBytes() - space.pinnedBytes()) / MIB;
        long pinnedMib = space.pinnedBytes() / MIB;
        return (pinnedMib > 0 ? ", with " + pinnedMib + " MiB that a running backup holds" : "")
                + (keptMib > 0 ? ", with " + keptMib + " MiB kept for the next backup or an undo" : "");
    }

    private HealthProblem problem(ProblemKind kind, String detail) {
        String name = shard.identity().brokerName();
        return kind.at(name, shard.node().router().count() == 1 ? detail : name + ": " + detail);
    }

    /** A node has one port for each shard, and is known by that of the metadata shard. */
    private String nodeAddress(String inShard) {
        int colon = inShard.lastIndexOf(':') + 1;
        return inShard.substring(0, colon)
                + (Integer.parseInt(inShard.substring(colon)) - shard.number() * settings.portsApart());
    }
}
