package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Outcome.FAILED;
import static io.ternmq.checker.history.Outcome.OK;
import static io.ternmq.checker.history.Outcome.UNKNOWN;
import static io.ternmq.checker.rule.RuleTest.failedTwice;
import static io.ternmq.checker.rule.RuleTest.inOpenLane;
import static io.ternmq.checker.rule.RuleTest.leased;
import static io.ternmq.checker.rule.RuleTest.row;
import static io.ternmq.checker.rule.Script.FOLLOWER;
import static io.ternmq.checker.rule.Script.GAP;
import static io.ternmq.checker.rule.Script.LEADER;
import static io.ternmq.checker.rule.Script.OTHER_LEADER;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** The rows of {@link RuleTest} whose doctored history has a fault, but at the wrong place or time to excuse it. */
final class ExceptionHistories {
    private static final int HUNDRED_HOURS = 360_000;

    private ExceptionHistories() {}

    static Stream<Arguments> all() {
        return Stream.of(clocks(), outages(), resends(), recoveries()).flatMap(rows -> rows);
    }

    private static Stream<Arguments> resends() {
        return Stream.of(
                row(
                        Rule.LEASES,
                        "an acknowledged message returns before it is resent",
                        s -> handled(s.subscribe().send("a", OK))
                                .deadLetter("a", 0)
                                .deliver("a", OK),
                        s -> handled(s.subscribe().send("a", OK))
                                .deliver("a", OK)
                                .deadLetter("a", 0)),
                row(
                        Rule.LEASES,
                        "a resent dead letter returns after its acknowledgement",
                        s -> handled(resent(s.subscribe()).deadLetter("a", 0)).deliver("a", OK),
                        s -> handled(resent(s.subscribe())).deliver("a", OK)),
                row(
                        Rule.DUPLICATES,
                        "one resend stores two copies",
                        s -> resent(s).read("a", "a"),
                        s -> resent(s).read("a", "a", "a")),
                row(
                        Rule.DUPLICATES,
                        "the leader crashes long after a resend",
                        s -> resent(s).pass(2).crash(LEADER).read("a", "a", "a"),
                        s -> resent(s).pass(10).crash(LEADER).read("a", "a", "a")));
    }

    private static Script resent(Script script) {
        return script.send("a", OK).deadLetter("a", 0);
    }

    private static Script handled(Script script) {
        return script.deliver("a", OK).of("a", Type.ACK, OK);
    }

    private static Stream<Arguments> recoveries() {
        return Stream.of(row(
                Rule.RECOVERY,
                "a group resumes in only one of its partitions",
                s -> secondPartitionResumes(s, 55),
                s -> secondPartitionResumes(s, 65)));
    }

    private static void secondPartitionResumes(Script script, int seconds) {
        var second = Operation.of("client", Type.SEND).topic("orders").id("b").at("shard/1", 0);
        script.subscribe()
                .during(
                        Type.RECOVERY,
                        s -> s.add(Type.IN_SYNC, OK)
                                .sendAt("a", 0)
                                .add(second, OK)
                                .deliver("a", OK)
                                .pass(seconds)
                                .deliver("b", OK)
                                .pass(10));
    }

    private static Stream<Arguments> clocks() {
        return Stream.of(
                row(
                        Rule.DELAYS,
                        "the clock of another shard jumps",
                        s -> s.sendDelayed("a", 5).jump(LEADER, 600).deliver("a", OK),
                        s -> s.sendDelayed("a", 5).jump(OTHER_LEADER, 600).deliver("a", OK)),
                row(
                        Rule.DELAYS,
                        "the clock was corrected before the send",
                        s -> s.jump(LEADER, 600).sendDelayed("a", 5).deliver("a", OK),
                        s -> s.jump(LEADER, 600).pass(2).sendDelayed("a", 5).deliver("a", OK)),
                row(
                        Rule.DELAYS,
                        "a message is earlier than the jump explains",
                        s -> s.sendDelayed("a", 5).jump(LEADER, 3).pass(2).deliver("a", OK),
                        s -> s.sendDelayed("a", 5).jump(LEADER, 3).deliver("a", OK)),
                row(
                        Rule.PENDING_MESSAGES,
                        "gRPC's message is lost while the clock is ahead",
                        s -> s.jump(LEADER, -600)
                                .add(
                                        Operation.of("grpc", Type.SEND)
                                                .topic("orders")
                                                .value(1),
                                        OK)
                                .read(),
                        s -> s.jump(LEADER, 600)
                                .add(
                                        Operation.of("grpc", Type.SEND)
                                                .topic("orders")
                                                .value(1),
                                        OK)
                                .read()),
                row(
                        Rule.SCHEDULES,
                        "a schedule does not catch up on a short jump",
                        s -> s.schedule().jump(LEADER, HUNDRED_HOURS).runs(3),
                        s -> s.schedule().jump(LEADER, 600).runs(3)),
                row(
                        Rule.SCHEDULES,
                        "a follower's clock jumps",
                        s -> s.schedule().jump(LEADER, HUNDRED_HOURS).runs(),
                        s -> s.schedule().jump(FOLLOWER, HUNDRED_HOURS).runs()),
                row(
                        Rule.SCHEDULES,
                        "a schedule skips a run after it has resumed",
                        s -> s.schedule().jump(LEADER, HUNDRED_HOURS).runs(2, 3),
                        s -> s.schedule().jump(LEADER, HUNDRED_HOURS).runs(1, 3)),
                row(
                        Rule.DURABILITY,
                        "a long jump deletes an unexpired message",
                        s -> s.retention(20)
                                .send("a", OK)
                                .jump(LEADER, 600)
                                .crash(LEADER)
                                .pass(21)
                                .read(),
                        s -> s.retention(20)
                                .send("a", OK)
                                .jump(LEADER, 600)
                                .crash(LEADER)
                                .pass(5)
                                .read()),
                row(
                        Rule.DURABILITY,
                        "a short jump ages a running leader's messages",
                        s -> s.retention(20)
                                .send("a", OK)
                                .jump(LEADER, 3)
                                .crash(LEADER)
                                .pass(18)
                                .read(),
                        s -> s.retention(20)
                                .send("a", OK)
                                .jump(LEADER, 3)
                                .pass(18)
                                .read()),
                row(
                        Rule.RETENTION,
                        "retention stops after a jump and a restore",
                        s -> s.retention(20)
                                .restore()
                                .send("a", OK)
                                .jump(LEADER, 600)
                                .pass(120)
                                .read(),
                        s -> s.retention(20)
                                .restore()
                                .send("a", OK)
                                .jump(LEADER, 600)
                                .pass(120)
                                .read("a")),
                row(
                        Rule.RESTORES,
                        "a restore blames a follower's clock",
                        s -> s.jump(LEADER, 600).failToRestore("the clock was wrong"),
                        s -> s.jump(FOLLOWER, 600).failToRestore("the clock was wrong")),
                row(
                        Rule.LEASES,
                        "a lease ends earlier than the jump explains",
                        s -> leased(s, UNKNOWN).jump(LEADER, 600).deliver("a", OK),
                        s -> leased(s, UNKNOWN).jump(LEADER, 3).deliver("a", OK)));
    }

    private static Stream<Arguments> outages() {
        return Stream.of(
                row(
                        Rule.LEASES,
                        "another shard's leader crashes",
                        s -> acknowledged(s).crash(LEADER).deliver("a", OK),
                        s -> acknowledged(s).crash(OTHER_LEADER).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "another shard has an election",
                        s -> acknowledged(s).value(Type.ELECTION, 0, OK).deliver("a", OK),
                        s -> acknowledged(s).value(Type.ELECTION, 1, OK).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "a later election replaces a leader that responds",
                        s -> acknowledged(s).pass(3).deposeLeader(2).deliver("a", OK),
                        s -> acknowledged(s).pass(3).deposeLeader(0).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "the leader stalls although it gets a CPU",
                        s -> acknowledged(s).pass(3).deposeLeader(6, 3).deliver("a", OK),
                        s -> acknowledged(s).pass(3).deposeLeader(6, 2).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "the leader stalls long after the acknowledgement",
                        s -> acknowledged(s).pass(5).deposeLeader(2).deliver("a", OK),
                        s -> acknowledged(s).pass(7).deposeLeader(2).deliver("a", OK)),
                row(
                        Rule.DELAYS,
                        "a cancelled message arrives after the old leader has stepped down",
                        s -> s.deposeLeader(8)
                                .sendSlowly("a")
                                .of("a", Type.CANCEL, OK)
                                .read("a"),
                        s -> s.deposeLeader(8)
                                .pass(2)
                                .sendSlowly("a")
                                .of("a", Type.CANCEL, OK)
                                .read("a")),
                row(
                        Rule.LEASES,
                        "the leader only pauses",
                        s -> acknowledged(s).pause(LEADER).pass(5).crash(LEADER).deliver("a", OK),
                        s -> acknowledged(s).pause(LEADER).pass(5).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "the leader keeps its quorum",
                        s -> acknowledged(s)
                                .pause(FOLLOWER)
                                .cut(LEADER, OTHER_LEADER)
                                .pass(5)
                                .crash(LEADER)
                                .deliver("a", OK),
                        s -> acknowledged(s)
                                .pause(FOLLOWER)
                                .pass(5)
                                .crash(LEADER)
                                .deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "a crash ends a server's lease",
                        s -> leased(s.add(Type.DATABASE, OK), UNKNOWN)
                                .crash(LEADER)
                                .deliver("a", OK),
                        s -> leased(s, UNKNOWN).crash(LEADER).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "a failover ends an older lease",
                        s -> leased(s, UNKNOWN).add(Type.ELECTION, OK).pass(3).deliver("a", OK),
                        s -> leased(s, UNKNOWN)
                                .pass(3)
                                .add(Type.ELECTION, OK)
                                .pass(3)
                                .deliver("a", OK)),
                row(
                        Rule.ATTEMPT_LIMIT,
                        "another application crashes",
                        s -> s.subscribeHandler()
                                .sendAt("a", 0)
                                .crash("client")
                                .deliver("a", FAILED)
                                .deadLetter("a", 2),
                        s -> s.subscribeHandler()
                                .sendAt("a", 0)
                                .crash("app2")
                                .deliver("a", FAILED)
                                .deadLetter("a", 2)),
                row(
                        Rule.ATTEMPT_LIMIT,
                        "a follower's pause adds an attempt",
                        s -> failedTwice(s.sendAt("a", 0).pause(LEADER)),
                        s -> failedTwice(s.sendAt("a", 0).pause(FOLLOWER))),
                row(
                        Rule.LANES,
                        "the consumer loses only a follower",
                        s -> inOpenLane(s).cut("client", LEADER).pass(31).deliver("b", OK),
                        s -> inOpenLane(s).cut("client", FOLLOWER).pass(31).deliver("b", OK)),
                row(
                        Rule.LANES,
                        "a restart closes a lane at once",
                        s -> inOpenLane(s).crash(LEADER).pass(31).deliver("b", OK),
                        s -> inOpenLane(s).crash(LEADER).pass(5).deliver("b", OK)),
                row(
                        Rule.ACCESS,
                        "the serving node is not the one cut off",
                        s -> s.revoke().cut(LEADER, OTHER_LEADER).pass(5).sendToShard("a", 1),
                        s -> s.revoke().cut(LEADER, FOLLOWER).pass(5).sendToShard("a", 1)),
                row(
                        Rule.ACCESS,
                        "the first shard ignores its own revocation",
                        s -> s.revoke().cut(LEADER, OTHER_LEADER).pass(5).sendToShard("a", 1),
                        s -> s.revoke().cut(LEADER, OTHER_LEADER).pass(5).sendToShard("a", 0)),
                row(
                        Rule.ACCESS,
                        "the serving node has caught up",
                        s -> s.revoke().crash(OTHER_LEADER).pass(5).sendToShard("a", 1),
                        s -> s.revoke()
                                .crash(OTHER_LEADER)
                                .add(Type.IN_SYNC, OK)
                                .pass(5)
                                .sendToShard("a", 1)),
                row(
                        Rule.COMPACTION,
                        "a slow send outlives a value with a higher offset",
                        s -> compacted(s)
                                .pause(LEADER)
                                .putAt("a", 0, 5)
                                .putAt("b", 1, 0)
                                .read(GAP, GAP, "a"),
                        s -> compacted(s)
                                .pause(LEADER)
                                .putAt("a", 0, 5)
                                .putAt("b", 1, 0)
                                .read("a")),
                row(
                        Rule.COMPACTION,
                        "a slow send is stored again without a fault",
                        s -> compacted(s)
                                .pause(LEADER)
                                .putAt("a", 0, 5)
                                .putAt("b", 1, 0)
                                .read(GAP, GAP, "a"),
                        s -> compacted(s).putAt("a", 0, 5).putAt("b", 1, 0).read(GAP, GAP, "a")),
                row(
                        Rule.DUPLICATES,
                        "a quick send is repeated during a follower's pause",
                        s -> s.pause(LEADER).send("a", OK).read("a", "a"),
                        s -> s.pause(FOLLOWER).send("a", OK).read("a", "a")),
                row(
                        Rule.DUPLICATES,
                        "an outbox relays a message again long after it was sent",
                        s -> s.sendJoined("a", OK)
                                .pass(3)
                                .crash(LEADER)
                                .read("a", "a")
                                .readTable(Script.TABLE, "a"),
                        s -> s.sendJoined("a", OK)
                                .pass(10)
                                .crash(LEADER)
                                .read("a", "a")
                                .readTable(Script.TABLE, "a")),
                row(
                        Rule.DUPLICATES,
                        "an outbox relays a message again after a much later failover",
                        s -> s.sendJoined("a", OK)
                                .add(Type.LOST_COMMITS, OK)
                                .read("a", "a")
                                .readTable(Script.TABLE, "a"),
                        s -> s.sendJoined("a", OK)
                                .pass(10)
                                .add(Type.LOST_COMMITS, OK)
                                .read("a", "a")
                                .readTable(Script.TABLE, "a")),
                row(
                        Rule.OUTBOX,
                        "a relayed message lacks a row that was replicated",
                        s -> s.during(Type.LOST_COMMITS, t -> t.sendJoined("a", OK))
                                .read("a")
                                .readTable(Script.TABLE),
                        s -> s.sendJoined("a", OK)
                                .add(Type.LOST_COMMITS, OK)
                                .read("a")
                                .readTable(Script.TABLE)),
                row(
                        Rule.DUPLICATES,
                        "a send is repeated after the recovery",
                        s -> s.crash(LEADER).pass(5).send("a", OK).read("a", "a"),
                        s -> s.crash(LEADER)
                                .add(Type.RECOVERY, OK)
                                .pass(5)
                                .send("a", OK)
                                .read("a", "a")),
                row(
                        Rule.DELAYS,
                        "a cancelled message arrives after another application's fault",
                        s -> s.pause("client")
                                .sendSlowly("a")
                                .of("a", Type.CANCEL, OK)
                                .read("a"),
                        s -> s.pause("app2")
                                .sendSlowly("a")
                                .of("a", Type.CANCEL, OK)
                                .read("a")),
                row(
                        Rule.PIPELINED_ORDER,
                        "another shard's leader pauses",
                        s -> s.topic(Trait.PIPELINED)
                                .pause(LEADER)
                                .sendPipelined("a", "b")
                                .read("b", "a"),
                        s -> s.topic(Trait.PIPELINED)
                                .pause(OTHER_LEADER)
                                .sendPipelined("a", "b")
                                .read("b", "a")),
                row(
                        Rule.BURSTS,
                        "another application pauses",
                        s -> s.pause(LEADER).burstOfTen("0-2,6-9,3-5"),
                        s -> s.pause("app2").burstOfTen("0-2,6-9,3-5")),
                row(
                        Rule.END_OFFSETS,
                        "another shard fails over",
                        s -> s.sendAt("a", 0).value(Type.ELECTION, 0, OK).of("", Type.END_OFFSET, OK),
                        s -> s.sendAt("a", 0).value(Type.ELECTION, 1, OK).of("", Type.END_OFFSET, OK)));
    }

    private static Script acknowledged(Script script) {
        return leased(script, OK).of("a", Type.ACK, OK);
    }

    private static Script compacted(Script script) {
        return script.topic(Trait.COMPACTED);
    }
}
