package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Outcome.FAILED;
import static io.ternmq.checker.history.Outcome.OK;
import static io.ternmq.checker.history.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each rule rejects a doctored history, and accepts the nearest one that the manual allows. */
class RuleTest {
    static Arguments row(Rule rule, String name, Consumer<Script> legal, Consumer<Script> doctored) {
        return arguments(rule, name, legal, doctored);
    }

    static Stream<Arguments> all() {
        return Stream.of(histories(), TransactionHistories.all(), ExceptionHistories.all(), SiteHistories.all())
                .flatMap(rows -> rows);
    }

    private static Stream<Arguments> histories() {
        return Stream.of(
                row(
                        Rule.DURABILITY,
                        "an acknowledged message is lost",
                        s -> s.send("a", UNKNOWN).read(),
                        s -> s.send("a", OK).read()),
                row(
                        Rule.DURABILITY,
                        "a deletion hits the topic's successor",
                        s -> s.add(Type.DELETE_TOPIC, UNKNOWN).send("a", OK).read(),
                        s -> s.add(Type.DELETE_TOPIC, OK).send("a", OK).read()),
                row(
                        Rule.DURABILITY,
                        "a failover loses a message that was replicated",
                        s -> s.during(Type.LOST_COMMITS, t -> t.send("a", OK)).read(),
                        s -> s.send("a", OK).add(Type.LOST_COMMITS, OK).read()),
                row(
                        Rule.DURABILITY,
                        "a message expires early",
                        s -> s.retention(20).send("a", OK).pass(21).read(),
                        s -> s.retention(20).send("a", OK).pass(5).read()),
                row(
                        Rule.KEY_CONCURRENCY,
                        "a fair key exceeds its limit",
                        s -> s.limitKeysToOne().add(Type.HOLD, OK).add(Type.HOLD, OK),
                        s -> s.limitKeysToOne().during(Type.HOLD, t -> t.add(Type.HOLD, OK))),
                row(
                        Rule.KEY_CONCURRENCY,
                        "a permit returns before its lease has expired",
                        s -> s.limitKeysToOne()
                                .during(Type.HOLD, t -> t.pass(11).add(Type.HOLD, OK)),
                        s -> s.limitKeysToOne().during(Type.HOLD, t -> t.pass(9).add(Type.HOLD, OK))),
                row(
                        Rule.FAILED_SENDS,
                        "a failed send takes effect",
                        s -> s.send("a", UNKNOWN).read("a"),
                        s -> s.send("a", FAILED).read("a")),
                row(
                        Rule.FAILED_SENDS,
                        "a message is altered",
                        s -> s.send("a", UNKNOWN).read("a"),
                        s -> s.send("a", UNKNOWN).read("altered")),
                row(
                        Rule.OFFSETS,
                        "an offset is reused",
                        s -> s.sendAt("a", 0).add(Type.DELETE_TOPIC, OK).sendAt("b", 0),
                        s -> s.sendAt("a", 0).add(Type.PURGE, OK).sendAt("b", 0)),
                row(
                        Rule.OFFSETS,
                        "a receipt names the wrong offset",
                        s -> s.send("a", OK).sendAt("b", 1).read("a", "b"),
                        s -> s.send("a", OK).sendAt("b", 0).read("a", "b")),
                row(
                        Rule.OFFSETS,
                        "offsets have a gap",
                        s -> s.send("a", OK).send("b", OK).read("a", "b"),
                        s -> s.send("a", OK).send("b", OK).read("a", Script.GAP, "b")),
                row(
                        Rule.END_OFFSETS,
                        "an end offset is stale",
                        s -> s.of("", Type.END_OFFSET, OK).sendAt("a", 0),
                        s -> s.sendAt("a", 0).of("", Type.END_OFFSET, OK)),
                row(
                        Rule.DUPLICATES,
                        "an idempotent producer's retry is stored",
                        s -> s.sendSlowly("a").read("a", "a"),
                        s -> s.add(Type.IDEMPOTENT_PRODUCER, OK).sendSlowly("a").read("a", "a")),
                row(
                        Rule.DUPLICATES,
                        "a send is stored twice without a retry",
                        s -> s.during(Type.ELECTION, t -> t.send("a", OK)).read("a", "a"),
                        s -> s.send("a", OK).read("a", "a")),
                row(
                        Rule.DUPLICATES,
                        "a deduplicated id is stored twice",
                        s -> s.topic(Trait.DEDUPLICATED)
                                .send("a", OK)
                                .send("a", OK)
                                .read("a"),
                        s -> s.topic(Trait.DEDUPLICATED)
                                .during(Type.ELECTION, t -> t.send("a", OK))
                                .read("a", "a")),
                row(
                        Rule.DUPLICATES,
                        "a deduplicated id is stored in two shards",
                        s -> s.topic(Trait.DEDUPLICATED)
                                .send("a", OK)
                                .send("b", OK)
                                .readShards("a", "b"),
                        s -> s.topic(Trait.DEDUPLICATED)
                                .send("a", OK)
                                .send("a", OK)
                                .readShards("a", "a")),
                row(
                        Rule.DELETION,
                        "a purged message reappears",
                        s -> s.send("a", OK).add(Type.PURGE, UNKNOWN).read("a"),
                        s -> s.send("a", OK).add(Type.PURGE, OK).read("a")),
                row(
                        Rule.RESTORES,
                        "a restore lacks a message",
                        s -> s.send("a", OK).add(Type.PURGE, UNKNOWN).restore(),
                        s -> s.send("a", OK).restore().add(Type.PURGE, OK)),
                row(
                        Rule.RESTORES,
                        "a restore holds a later message",
                        s -> s.send("a", UNKNOWN).restore("a"),
                        s -> s.restore("a").send("a", OK)),
                row(
                        Rule.RESTORES,
                        "a restore holds a purged message",
                        s -> s.send("a", OK).restore("a").add(Type.PURGE, OK),
                        s -> s.send("a", OK).add(Type.PURGE, OK).restore("a")),
                row(
                        Rule.RESTORES,
                        "a restore blames a clock that was right",
                        s -> s.jump(Script.LEADER, 600).failToRestore("the clock was wrong"),
                        s -> s.failToRestore("the clock was wrong")),
                row(
                        Rule.SETTINGS,
                        "an older change is applied again",
                        s -> s.value(Type.CONFIGURE, 1, UNKNOWN)
                                .value(Type.CONFIGURE, 2, OK)
                                .value(Type.DESCRIBE, 1, OK),
                        s -> s.value(Type.CONFIGURE, 1, OK)
                                .value(Type.CONFIGURE, 2, OK)
                                .value(Type.DESCRIBE, 1, OK)),
                row(
                        Rule.STORED_ORDER,
                        "a key's messages are swapped",
                        s -> s.sendKeyed("a", UNKNOWN).sendKeyed("b", OK).read("b", "a"),
                        s -> s.sendKeyed("a", OK).sendKeyed("b", OK).read("b", "a")),
                row(
                        Rule.STORED_ORDER,
                        "a key moves after its topic was extended",
                        s -> s.sendKeyed("a", OK)
                                .add(Type.SET_PARTITIONS, OK)
                                .sendKeyed("b", OK)
                                .readEachInOwnPartition("a", "b"),
                        s -> s.add(Type.SET_PARTITIONS, OK)
                                .sendKeyed("a", OK)
                                .sendKeyed("b", OK)
                                .readEachInOwnPartition("a", "b")),
                row(
                        Rule.STORED_ORDER,
                        "a key moves after a failed change of the partition count",
                        s -> s.add(Type.SET_PARTITIONS, UNKNOWN)
                                .sendKeyed("a", OK)
                                .sendKeyed("b", OK)
                                .readEachInOwnPartition("a", "b"),
                        s -> s.add(Type.SET_PARTITIONS, FAILED)
                                .sendKeyed("a", OK)
                                .sendKeyed("b", OK)
                                .readEachInOwnPartition("a", "b")),
                row(
                        Rule.DELIVERY_ORDER,
                        "a message overtakes a retry",
                        s -> ordered(s)
                                .deliver("a", FAILED)
                                .deliver("a", OK)
                                .deliver("b", OK)
                                .deliver("a", OK),
                        s -> ordered(s).deliver("a", FAILED).deliver("b", OK).deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "an acknowledged message returns",
                        s -> leased(s, OK)
                                .of("a", Type.ACK, OK)
                                .add(Type.ELECTION, OK)
                                .deliver("a", OK),
                        s -> leased(s, OK)
                                .of("a", Type.ACK, OK)
                                .pass(10)
                                .add(Type.ELECTION, OK)
                                .deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "an acknowledged message returns without a failover",
                        s -> leased(s, OK)
                                .of("a", Type.ACK, OK)
                                .pass(10)
                                .add(Type.LOST_COMMITS, OK)
                                .deliver("a", OK),
                        s -> leased(s.add(Type.LOST_COMMITS, OK), OK)
                                .of("a", Type.ACK, OK)
                                .deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "a lease is broken",
                        s -> leased(s, UNKNOWN).pass(Script.LEASE_SECONDS).deliver("a", OK),
                        s -> leased(s, UNKNOWN).deliver("a", OK)),
                row(
                        Rule.ATTEMPT_LIMIT,
                        "a message is dead-lettered too soon",
                        s -> s.send("a", OK)
                                .deliver("a", FAILED)
                                .deliver("a", FAILED)
                                .deadLetter("a", 2),
                        s -> s.send("a", OK).deliver("a", FAILED).deadLetter("a", 2)),
                row(
                        Rule.ATTEMPT_LIMIT,
                        "a message that was sent once is dead-lettered too late",
                        s -> failedTwice(s.sendSlowly("a")),
                        s -> failedTwice(s.send("a", OK))),
                row(
                        Rule.DELAYS,
                        "a delayed message is early",
                        s -> s.sendDelayed("a", 5).jump(Script.LEADER, 600).deliver("a", OK),
                        s -> s.sendDelayed("a", 5).deliver("a", OK)),
                row(
                        Rule.DELAYS,
                        "a cancelled message arrives",
                        s -> s.sendDelayed("a", 5)
                                .of("a", Type.CANCEL, UNKNOWN)
                                .pass(5)
                                .read("a"),
                        s -> s.sendDelayed("a", 5)
                                .of("a", Type.CANCEL, OK)
                                .pass(5)
                                .read("a")),
                row(
                        Rule.ISOLATION,
                        "a message is visible before its commit",
                        s -> s.of("a", Type.PREPARE, OK).decide("a", true).deliver("a", OK),
                        s -> s.of("a", Type.PREPARE, OK).deliver("a", OK).decide("a", true)),
                row(
                        Rule.QUORUM,
                        "half of the members acknowledge a send",
                        s -> s.during(Type.NO_QUORUM, t -> t.send("a", UNKNOWN)),
                        s -> s.during(Type.NO_QUORUM, t -> t.send("a", OK))),
                row(
                        Rule.FIELDS,
                        "a dead letter loses its key",
                        s -> s.put("a").with(Type.DEAD_LETTER, "a", Field.KEY, "key"),
                        s -> s.put("a").with(Type.DEAD_LETTER, "a", Field.KEY, "")),
                row(
                        Rule.FIELDS,
                        "a redelivery changes the time of a message",
                        s -> sentAt(s, "1", "1"),
                        s -> sentAt(s, "1", "2")),
                row(
                        Rule.COMPACTION,
                        "compaction keeps the older value",
                        s -> s.topic(Trait.COMPACTED).put("a").put("b").read("b"),
                        s -> s.topic(Trait.COMPACTED).put("a").put("b").read("a")),
                row(
                        Rule.COMPACTION,
                        "compaction drops a key",
                        s -> s.topic(Trait.COMPACTED).put("a").tombstone("b").read(),
                        s -> s.topic(Trait.COMPACTED).tombstone("a").put("b").read()),
                row(
                        Rule.COMPACTION,
                        "a deleted key returns",
                        s -> s.topic(Trait.COMPACTED).put("a").tombstone("b").read("a", Script.GAP, "b"),
                        s -> s.topic(Trait.COMPACTED).put("a").tombstone("b").read("a")),
                row(
                        Rule.COMMITTED_OFFSETS,
                        "a crash loses the last commit",
                        s -> s.at(Type.OFFSET_COMMIT, 1, OK)
                                .at(Type.OFFSET_COMMIT, 2, UNKNOWN)
                                .crash(Script.LEADER)
                                .at(Type.OFFSET_FETCH, 1, OK),
                        s -> s.at(Type.OFFSET_COMMIT, 1, OK)
                                .at(Type.OFFSET_COMMIT, 2, OK)
                                .crash(Script.LEADER)
                                .at(Type.OFFSET_FETCH, 1, OK)),
                row(
                        Rule.COMMITTED_OFFSETS,
                        "a crash loses all commits",
                        s -> s.at(Type.OFFSET_COMMIT, 1, OK)
                                .crash(Script.LEADER)
                                .at(Type.OFFSET_FETCH, 1, OK),
                        s -> s.at(Type.OFFSET_COMMIT, 1, OK)
                                .crash(Script.LEADER)
                                .at(Type.OFFSET_FETCH, -1, OK)),
                row(
                        Rule.COMMITTED_OFFSETS,
                        "a crash sets a handler's group back",
                        s -> s.subscribeHandler()
                                .send("a", OK)
                                .deliver("a", OK)
                                .crash(Script.LEADER)
                                .pass(25)
                                .deliver("a", OK),
                        s -> s.subscribeHandler()
                                .send("a", OK)
                                .deliver("a", OK)
                                .pass(25)
                                .crash(Script.LEADER)
                                .deliver("a", OK)),
                row(
                        Rule.OBSOLETE_VALUES,
                        "an overwritten value stays",
                        s -> s.topic(Trait.COMPACTED).put("a").put("b").pass(20).read("b"),
                        s -> s.topic(Trait.COMPACTED).put("a").put("b").pass(20).read("a", "b")),
                row(
                        Rule.OBSOLETE_VALUES,
                        "a tombstone stays",
                        s -> s.topic(Trait.COMPACTED).tombstone("a").pass(40).read("a"),
                        s -> s.topic(Trait.COMPACTED).tombstone("a").pass(60).read("a")),
                row(
                        Rule.DISK_SPACE,
                        "overwritten values keep their space",
                        s -> s.put("a-large")
                                .put("b-large")
                                .value(Type.SHORT_GRACE, 1_000, OK)
                                .value(Type.LOG_SIZE, 40_000, OK),
                        s -> s.topic(Trait.COMPACTED)
                                .put("a-large")
                                .put("b-large")
                                .value(Type.SHORT_GRACE, 1_000, OK)
                                .value(Type.LOG_SIZE, 40_000, OK)),
                row(
                        Rule.DISK_SPACE,
                        "one replica frees nothing",
                        s -> s.value(Type.SHORT_GRACE, 1_000, OK)
                                .value(Type.LOG_SIZE, 3_000, OK)
                                .value(Type.LOG_SIZE, 2_000, OK),
                        s -> s.value(Type.SHORT_GRACE, 1_000, OK)
                                .value(Type.LOG_SIZE, 9_000, OK)
                                .value(Type.LOG_SIZE, 2_000, OK)),
                row(
                        Rule.GOALS,
                        "no crash point is reached",
                        s -> s.add(Operation.of("run", Type.GOAL).key(Goal.CRASH_POINT.name()), OK)
                                .add(Type.CRASH_POINT, OK),
                        s -> s.add(Operation.of("run", Type.GOAL).key(Goal.CRASH_POINT.name()), OK)
                                .add(Type.FAULT, OK)),
                row(
                        Rule.RETENTION,
                        "an expired message stays",
                        s -> s.retention(20).send("a", OK).pass(80).read("a"),
                        s -> s.retention(20).send("a", OK).pass(120).read("a")),
                row(
                        Rule.STORED_ORDER,
                        "an idempotent producer's batch is reordered",
                        s -> s.sendPipelined("a", "b").read("b", "a"),
                        s -> s.add(Type.IDEMPOTENT_PRODUCER, OK)
                                .sendPipelined("a", "b")
                                .read("b", "a")),
                row(
                        Rule.DELIVERY_ORDER,
                        "a batch is delivered out of order",
                        s -> orderedBatch(s).deliver("a", OK).deliver("b", OK),
                        s -> orderedBatch(s).deliver("b", OK).deliver("a", OK)),
                row(
                        Rule.DELIVERY_ORDER,
                        "the messages around a filtered one are swapped",
                        s -> orderedWithFilter(s).deliver("a", OK).deliver("c", OK),
                        s -> orderedWithFilter(s).deliver("c", OK).deliver("a", OK)),
                row(
                        Rule.BATCH_COVERAGE,
                        "a group reads no compressed batch",
                        s -> readFromBatch(s, "ZSTD"),
                        s -> readFromBatch(s, "")),
                row(
                        Rule.PIPELINED_ORDER,
                        "sends in flight are swapped",
                        s -> s.topic(Trait.PIPELINED)
                                .during(Type.ELECTION, t -> t.sendPipelined("a", "b"))
                                .read("b", "a"),
                        s -> s.topic(Trait.PIPELINED).sendPipelined("a", "b").read("b", "a")),
                row(
                        Rule.AT_LEAST_ONCE,
                        "the rest of a failed batch is acknowledged",
                        s -> ordered(s).deliver("a", FAILED).deliver("a", OK).deliver("b", OK),
                        s -> ordered(s).deliver("a", FAILED).deliver("a", OK)),
                row(
                        Rule.SHARE_OFFSETS,
                        "a share consumer gets another offset",
                        s -> s.subscribe(Trait.SHARE_GROUP).sendAt("a", 0).deliver("a", OK),
                        s -> s.subscribe(Trait.SHARE_GROUP).sendAt("a", 1).deliver("a", OK)),
                row(
                        Rule.FILTERS,
                        "a filter passes another tag",
                        s -> filtered(s, "paid").deliver("a", OK),
                        s -> filtered(s, "shipped").deliver("a", OK)),
                row(
                        Rule.AT_LEAST_ONCE,
                        "a filter drops its own tag",
                        s -> filtered(s, "shipped"),
                        s -> filtered(s, "paid")),
                row(
                        Rule.LANES,
                        "a lane gets a regular message",
                        s -> s.send("a", OK).deliver("a", OK),
                        s -> s.send("a", OK).deliverInLane("a", "canary")),
                row(
                        Rule.LANES,
                        "a message bypasses its open lane",
                        s -> inOpenLane(s).crash("client").pass(31).deliver("b", OK),
                        s -> inOpenLane(s).deliver("b", OK)),
                row(
                        Rule.ACCESS,
                        "a revoked user receives",
                        s -> s.send("a", UNKNOWN).revoke().pass(5).deliver("a", OK),
                        s -> s.revoke().pass(5).send("a", UNKNOWN).deliver("a", OK)),
                row(
                        Rule.ACCESS,
                        "a fault undoes a revocation",
                        s -> s.revoke().crash(Script.LEADER).send("a", OK),
                        s -> s.revoke().crash(Script.LEADER).pass(5).sendAt("a", 0)),
                row(
                        Rule.SCHEDULES,
                        "a run is repeated",
                        s -> s.schedule().runs(1, 2, 3),
                        s -> s.schedule().runs(1, 2, 2, 3)),
                row(
                        Rule.SCHEDULES,
                        "a run is skipped",
                        s -> s.schedule().runs(1, 2, 3),
                        s -> s.schedule().runs(1, 3)),
                row(
                        Rule.BURSTS,
                        "a busy server reorders a producer",
                        s -> s.burstOfTen("0-9"),
                        s -> s.burstOfTen("0-2,6-9,3-5")),
                row(
                        Rule.BURSTS,
                        "an election loses a part of a burst",
                        s -> s.during(Type.ELECTION, t -> t.burstOfTen("0-2,6-9,3-9")),
                        s -> s.during(Type.ELECTION, t -> t.burstOfTen("0-2,6-9"))),
                row(
                        Rule.REPLICAS,
                        "replicas differ",
                        s -> s.value(Type.REPLICA, 7, OK).value(Type.REPLICA, 7, OK),
                        s -> s.value(Type.REPLICA, 7, OK).value(Type.REPLICA, 8, OK)),
                row(
                        Rule.NAMED_FAULTS,
                        "a dead node is named too late",
                        s -> s.lastingFault(
                                "node-down",
                                t -> t.pass(20).problems("node-down").pass(20)),
                        s -> s.lastingFault(
                                "node-down",
                                t -> t.problems("disk-full").pass(40).problems("node-down"))),
                row(
                        Rule.CLEARED_PROBLEMS,
                        "a problem outlasts the recovery",
                        s -> s.during(
                                Type.ALL_CLEAR, t -> t.problems("node-down").problems("")),
                        s -> s.during(Type.ALL_CLEAR, t -> t.problems("").problems("node-down"))),
                row(Rule.EXITS, "a server exits", s -> s.add(Type.EXIT, OK), s -> s.add(Type.EXIT, FAILED)),
                row(
                        Rule.RECOVERY,
                        "a sender resumes too late",
                        s -> s.during(
                                Type.RECOVERY,
                                t -> t.add(Type.IN_SYNC, OK)
                                        .pass(25)
                                        .send("a", OK)
                                        .pass(10)),
                        s -> s.during(
                                Type.RECOVERY,
                                t -> t.add(Type.IN_SYNC, OK).pass(35).send("a", OK))),
                row(
                        Rule.PENDING_MESSAGES,
                        "a delayed message is lost",
                        s -> s.sendDelayed("a", 5).of("a", Type.CANCEL, UNKNOWN).read(),
                        s -> s.sendDelayed("a", 5).of("a", Type.CANCEL, FAILED).read()),
                row(
                        Rule.PENDING_MESSAGES,
                        "a committed transaction is lost",
                        s -> s.of("a", Type.PREPARE, OK).decide("a", false).read(),
                        s -> s.of("a", Type.PREPARE, OK).decide("a", true).read()),
                row(
                        Rule.PENDING_MESSAGES,
                        "an open transaction is never checked",
                        s -> s.of("a", Type.PREPARE, UNKNOWN).read(),
                        s -> s.of("a", Type.PREPARE, OK).read()),
                row(
                        Rule.AT_LEAST_ONCE,
                        "a group skips a message",
                        s -> s.subscribe().send("a", UNKNOWN).deliver("a", OK).read("a"),
                        s -> s.subscribe()
                                .send("a", UNKNOWN)
                                .deliver("a", FAILED)
                                .read("a")),
                row(
                        Rule.OUTBOX,
                        "a row commits without its message",
                        s -> s.sendJoined("a", UNKNOWN).read("a").readTable(Script.TABLE, "a"),
                        s -> s.sendJoined("a", UNKNOWN).read().readTable(Script.TABLE, "a")),
                row(
                        Rule.OUTBOX_ORDER,
                        "a transaction's message overtakes that of an earlier one",
                        s -> s.sendJoinedInOrder("a", "b").read("a", "b"),
                        s -> s.sendJoinedInOrder("a", "b").read("b", "a")),
                row(
                        Rule.EXACTLY_ONCE,
                        "a message is applied twice",
                        s -> idempotent(s).readTable(Script.GROUP, "a"),
                        s -> idempotent(s).readTable(Script.GROUP, "a", "a")),
                row(
                        Rule.EXACTLY_ONCE,
                        "a failover loses a handler's commit that was replicated",
                        s -> s.subscribe(Trait.IDEMPOTENT)
                                .send("a", OK)
                                .during(Type.LOST_COMMITS, t -> t.deliver("a", OK))
                                .read("a")
                                .readTable(Script.GROUP),
                        s -> idempotent(s).add(Type.LOST_COMMITS, OK).readTable(Script.GROUP)),
                row(
                        Rule.EXACTLY_ONCE,
                        "a redelivery skips the work that a failover lost",
                        s -> redeliveredAfterLoss(s).readTable(Script.GROUP, "a"),
                        s -> redeliveredAfterLoss(s).readTable(Script.GROUP)));
    }

    private static Script ordered(Script script) {
        return script.subscribe(Trait.ORDERED).sendKeyed("a", OK).sendKeyed("b", OK);
    }

    private static Script orderedBatch(Script script) {
        return script.subscribe(Trait.ORDERED).add(Type.IDEMPOTENT_PRODUCER, OK).sendPipelined("a", "b");
    }

    private static Script orderedWithFilter(Script script) {
        return script.subscribeInOrderToTag("paid")
                .sendKeyedWithTag("a", "paid")
                .sendKeyedWithTag("b", "shipped")
                .sendKeyedWithTag("c", "paid");
    }

    private static Script readFromBatch(Script script, String codec) {
        return script.topic(Trait.RECORD_BATCHES)
                .subscribe()
                .with(Type.SEND, "a", Field.CODEC, codec)
                .deliver("a", OK);
    }

    private static Script sentAt(Script script, String first, String second) {
        return script.send("a", OK)
                .with(Type.DELIVER, "a", Field.SENT_AT, first)
                .with(Type.DELIVER, "a", Field.SENT_AT, second);
    }

    private static Script filtered(Script script, String tag) {
        return script.subscribeToTag("paid").with(Type.SEND, "a", Field.TAG, tag);
    }

    static Script inOpenLane(Script script) {
        return script.with(Type.SEND, "a", Field.LANE, "canary")
                .deliverInLane("a", "canary")
                .with(Type.SEND, "b", Field.LANE, "canary");
    }

    static Script failedTwice(Script script) {
        return script.deliver("a", FAILED).deliver("a", FAILED).deadLetter("a", 1);
    }

    static Script leased(Script script, Outcome outcome) {
        return script.subscribe().send("a", UNKNOWN).deliver("a", outcome);
    }

    private static Script idempotent(Script script) {
        return script.subscribe(Trait.IDEMPOTENT).send("a", OK).deliver("a", OK).read("a");
    }

    private static Script redeliveredAfterLoss(Script script) {
        return script.subscribe(Trait.IDEMPOTENT)
                .send("a", OK)
                .during(Type.LOST_COMMITS, t -> t.deliver("a", OK))
                .deliver("a", OK)
                .read("a");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("all")
    void onlyTheDoctoredHistoryBreaksTheRule(
            Rule rule, String name, Consumer<Script> legal, Consumer<Script> doctored) {
        assertThat(Rule.checkAll(Script.play(legal))).as(name).isEmpty();
        assertThat(Rule.checkAll(Script.play(doctored))).as(name).containsOnlyKeys(rule);
    }

    @Test
    void everyRuleHasADoctoredHistory() {
        assertThat(all().map(row -> (Rule) row.get()[0])).contains(Rule.values());
    }
}
