package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Writes a history of one topic and one group, in which each operation follows the previous one. */
final class Script {
    static final String GROUP = "billing";
    static final String TABLE = "placed";
    static final String GAP = "";
    static final int LEASE_SECONDS = 10;

    /** Leads the first shard, which holds the messages. */
    static final String LEADER = "node1";

    /** Leads the second shard. */
    static final String OTHER_LEADER = "node2";

    static final String FOLLOWER = "node3";

    private static final String TOPIC = "orders";
    private static final String PARTITION = "shard/0";
    private static final long STEP_MICROS = 1_000;

    private final List<Operation> operations = new ArrayList<>();
    private long nowMicros;

    static History play(Consumer<Script> steps) {
        var script = new Script();
        script.operations.add(Operation.of(LEADER, Type.LEADER).build(Outcome.UNKNOWN, 0, Operation.NEVER));
        script.operations.add(
                Operation.of(OTHER_LEADER, Type.LEADER).value(1).build(Outcome.UNKNOWN, 0, Operation.NEVER));
        steps.accept(script.topic());
        return new History(script.operations);
    }

    private static Operation.Builder operation(Type type) {
        return Operation.of("client", type).topic(TOPIC).group(GROUP);
    }

    Script add(Operation.Builder operation, Outcome outcome) {
        operations.add(operation.build(outcome, nowMicros + STEP_MICROS, nowMicros + 2 * STEP_MICROS));
        nowMicros += 2 * STEP_MICROS;
        return this;
    }

    Script add(Type type, Outcome outcome) {
        return add(operation(type), outcome);
    }

    Script value(Type type, long value, Outcome outcome) {
        return add(operation(type).value(value), outcome);
    }

    Script of(String id, Type type, Outcome outcome) {
        return add(operation(type).id(id).at(PARTITION, 0), outcome);
    }

    Script during(Type type, Consumer<Script> steps) {
        long startMicros = nowMicros + 1;
        steps.accept(this);
        operations.add(operation(type).build(Outcome.OK, startMicros, nowMicros));
        return this;
    }

    /** Holds an election in the first shard, which its starved leader notices only after so many seconds. */
    Script deposeLeader(int seconds) {
        return deposeLeader(seconds, seconds);
    }

    /** @param starvedSeconds how long the leader waits for a CPU meanwhile */
    Script deposeLeader(int seconds, int starvedSeconds) {
        long startMicros = add(Type.ELECTION, Outcome.OK).nowMicros;
        pass(seconds);
        operations.add(Operation.of(LEADER, Type.STALE_LEADER)
                .at("", starvedSeconds * SECOND_MICROS)
                .build(Outcome.OK, startMicros, nowMicros));
        return this;
    }

    Script limitKeysToOne() {
        return subscribe().value(Type.LIMIT_KEYS, 1, Outcome.OK).pass(6);
    }

    Script lastingFault(String problem, Consumer<Script> steps) {
        long startMicros = nowMicros + 1;
        steps.accept(this);
        operations.add(operation(Type.LASTING_FAULT).key(problem).build(Outcome.OK, startMicros, nowMicros));
        return this;
    }

    Script problems(String names) {
        return add(operation(Type.PROBLEMS).key(names), Outcome.OK);
    }

    Script crash(String machine) {
        return add(Operation.of(machine, Type.DOWNTIME), Outcome.OK);
    }

    Script pause(String machine) {
        return add(Operation.of(machine, Type.OUTAGE), Outcome.OK);
    }

    Script cut(String machine, String peer) {
        return add(Operation.of(machine, Type.OUTAGE).key(peer), Outcome.OK);
    }

    Script jump(String machine, int seconds) {
        return add(Operation.of(machine, Type.CLOCK_JUMP).value(seconds), Outcome.OK);
    }

    Script at(Type type, long offset, Outcome outcome) {
        return add(operation(type).at(PARTITION, offset), outcome);
    }

    Script sendToShard(String id, int shard) {
        return add(operation(Type.SEND).id(id).at("shard-" + shard + "/0", -1), Outcome.OK);
    }

    Script putAt(String id, long offset, int seconds) {
        long startMicros = nowMicros + 1;
        nowMicros += seconds * SECOND_MICROS + STEP_MICROS;
        operations.add(operation(Type.SEND)
                .id(id)
                .at(PARTITION, offset)
                .fields(Map.of(Field.KEY, "key"))
                .build(Outcome.OK, startMicros, nowMicros));
        return this;
    }

    /** A group whose client acknowledges by itself. */
    Script subscribeHandler() {
        return add(operation(Type.SUBSCRIBE), Outcome.OK);
    }

    Script pass(int seconds) {
        nowMicros += seconds * SECOND_MICROS;
        return this;
    }

    Script topic(Trait... traits) {
        return add(operation(Type.CREATE_TOPIC).key(Trait.key(List.of(traits))), Outcome.OK);
    }

    Script retention(int seconds) {
        return value(Type.CREATE_TOPIC, seconds * SECOND_MICROS, Outcome.OK);
    }

    Script subscribe(Trait... traits) {
        String key = Trait.key(
                Stream.concat(Stream.of(traits), Stream.of(Trait.FROM_EARLIEST)).toList());
        return add(operation(Type.SUBSCRIBE).key(key).value(LEASE_SECONDS * SECOND_MICROS), Outcome.OK);
    }

    Script send(String id, Outcome outcome) {
        return add(operation(Type.SEND).id(id), outcome);
    }

    Script with(Type type, String id, Field field, String value) {
        return add(
                operation(type).id(id).at(PARTITION, type == Type.SEND ? -1 : 0).fields(Map.of(field, value)),
                Outcome.OK);
    }

    Script put(String id) {
        return with(Type.SEND, id, Field.KEY, "key");
    }

    Script tombstone(String id) {
        return add(operation(Type.SEND).id(id).fields(Map.of(Field.KEY, "key", Field.TOMBSTONE, "true")), Outcome.OK);
    }

    Script subscribeToTag(String tag) {
        return add(
                operation(Type.SUBSCRIBE).key(Trait.FROM_EARLIEST.name()).fields(Map.of(Field.TAG, tag)), Outcome.OK);
    }

    Script deliverInLane(String id, String lane) {
        return add(operation(Type.DELIVER).id(id).key(lane).at(PARTITION, 0), Outcome.OK);
    }

    Script burstOfTen(String stored) {
        return value(Type.BURST, 10, Outcome.OK).add(operation(Type.BURST_READ).key(stored), Outcome.OK);
    }

    Script revoke() {
        return add(operation(Type.REVOKE).key("client"), Outcome.OK);
    }

    /** Sends with one key, which all begin before the first ends. */
    Script sendPipelined(String... ids) {
        long endMicros = nowMicros + STEP_MICROS;
        for (String id : ids) {
            operations.add(operation(Type.SEND).id(id).key("key").build(Outcome.OK, ++nowMicros, endMicros));
        }
        nowMicros = endMicros;
        return this;
    }

    /** A schedule for every minute. */
    Script schedule() {
        return add(
                operation(Type.SCHEDULE)
                        .value(60 * SECOND_MICROS)
                        .fields(Map.of(Field.SCHEDULED_FOR, Instant.EPOCH.toString())),
                Outcome.OK);
    }

    /** A final read after three more minutes, which finds the runs of these minutes. */
    Script runs(int... minutes) {
        pass(190).add(operation(Type.READ).value(1), Outcome.OK);
        for (int minute : minutes) {
            with(
                    Type.TICK,
                    "",
                    Field.SCHEDULED_FOR,
                    Instant.ofEpochSecond(60L * minute).toString());
        }
        return this;
    }

    Script sendSlowly(String id) {
        return sendDuring(id, script -> script.pass(5));
    }

    Script sendDuring(String id, Consumer<Script> steps) {
        long startMicros = nowMicros + 1;
        steps.accept(this);
        operations.add(operation(Type.SEND).id(id).build(Outcome.OK, startMicros, nowMicros));
        return this;
    }

    Script sendAt(String id, long offset) {
        return add(operation(Type.SEND).id(id).at(PARTITION, offset), Outcome.OK);
    }

    Script sendKeyed(String id, Outcome outcome) {
        return add(operation(Type.SEND).id(id).key("key"), outcome);
    }

    Script sendKeyedWithTag(String id, String tag) {
        return add(operation(Type.SEND).id(id).key("key").fields(Map.of(Field.TAG, tag)), Outcome.OK);
    }

    Script subscribeInOrderToTag(String tag) {
        String key = Trait.key(List.of(Trait.FROM_EARLIEST, Trait.ORDERED));
        return add(operation(Type.SUBSCRIBE).key(key).fields(Map.of(Field.TAG, tag)), Outcome.OK);
    }

    Script sendDelayed(String id, int seconds) {
        return add(operation(Type.SEND).id(id).value(seconds * SECOND_MICROS), Outcome.OK);
    }

    Script sendJoined(String id, Outcome outcome) {
        return add(operation(Type.JOINED_SEND).id(id).key(TABLE), outcome);
    }

    Script sendJoinedInOrder(String... ids) {
        for (String id : ids) {
            add(operation(Type.JOINED_SEND).id(id).key(TABLE).fields(Map.of(Field.ORDERING_KEY, "key")), Outcome.OK);
        }
        return readTable(TABLE, ids);
    }

    Script decide(String id, boolean commits) {
        return add(operation(Type.DECIDE).id(id).value(commits ? 1 : 0), Outcome.OK);
    }

    Script deliver(String id, Outcome outcome) {
        return of(id, Type.DELIVER, outcome);
    }

    Script deadLetter(String id, int attemptLimit) {
        return add(operation(Type.DEAD_LETTER).id(id).value(attemptLimit), Outcome.OK);
    }

    /** A restore of this moment. */
    Script restore(String... ids) {
        String key = "restore " + nowMicros;
        add(operation(Type.RESTORE).key(key), Outcome.OK);
        Stream.of(ids).forEach(id -> add(operation(Type.RESTORED).key(key).id(id), Outcome.OK));
        return this;
    }

    Script failToRestore(String reason) {
        return add(operation(Type.RESTORE).detail(reason), Outcome.FAILED);
    }

    /** The final read of the topic, with the ids at consecutive offsets. */
    Script read(String... ids) {
        return readTable(TOPIC, ids);
    }

    /** The final read of the topic, with one id in each shard. */
    Script readShards(String... ids) {
        String key = "read " + nowMicros;
        add(operation(Type.READ).key(key).value(1), Outcome.OK);
        for (int shard = 0; shard < ids.length; shard++) {
            add(operation(Type.STORED).key(key).id(ids[shard]).at("shard-" + shard + "/0", 0), Outcome.OK);
        }
        return this;
    }

    Script readEachInOwnPartition(String... ids) {
        String key = "read " + nowMicros;
        add(operation(Type.READ).key(key).value(1), Outcome.OK);
        for (int i = 0; i < ids.length; i++) {
            add(operation(Type.STORED).key(key).id(ids[i]).at("shard/" + i, 0), Outcome.OK);
        }
        return this;
    }

    Script readTable(String name, String... ids) {
        String key = "read " + nowMicros;
        add(operation(Type.READ).topic(name).key(key).value(1), Outcome.OK);
        for (int offset = 0; offset < ids.length; offset++) {
            if (!ids[offset].equals(GAP)) {
                add(operation(Type.STORED).topic(name).key(key).id(ids[offset]).at(PARTITION, offset), Outcome.OK);
            }
        }
        return this;
    }
}
