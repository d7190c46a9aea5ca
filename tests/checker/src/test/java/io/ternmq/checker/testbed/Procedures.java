package io.ternmq.checker.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.history.HistoryReader;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BooleanSupplier;

/**
 * The procedures of {@code docs/operate/nodes.md} and {@code docs/operate/backup.md}. Each one is interrupted at crash points, and
 * then repeated as the manual says. Not thread-safe.
 */
public final class Procedures {
    private static final Duration CRASH_POINT_TIMEOUT = Duration.ofSeconds(8);

    private static final int SHARDS_MAX = 4;

    /** More than the workload sets, and a multiple of no shard count. */
    private static final int FINALIZED_TOTAL = 29;

    private final ServerTarget target;
    private final Random random;
    private final List<Machine> members;

    public Procedures(ServerTarget target, Random random) {
        this.target = target;
        this.random = random;
        this.members = target.members();
    }

    /** Starts a machine that is held down, and crashes it once or twice within its first changes to the disk. */
    public static void startThroughCrashPoints(Machine machine, int stepsPerShard, int shards, Random random) {
        int steps = stepsPerShard * (1 + random.nextInt(shards));
        machine.setCrashPoint(1 + random.nextInt(steps), random.nextBoolean());
        machine.release();
        machine.awaitCrashPoint(CRASH_POINT_TIMEOUT);
        if (random.nextBoolean()) {
            machine.setCrashPoint(1 + random.nextInt(steps), random.nextBoolean());
            machine.awaitCrashPoint(CRASH_POINT_TIMEOUT);
        }
    }

    /** Replaces a node by an empty one with the same address. */
    public void replace(Machine machine) {
        machine.kill();
        joinEmpty(machine);
    }

    private void joinEmpty(Machine machine) {
        machine.wipe();
        target.join(machine);
        startThroughCrashPoints(machine, 30, target.layout().shards(), random);
        awaitMembers();
    }

    /** Copying logs is part of the procedure, and does not count as the recovery from it. */
    public void awaitMembers() {
        Testbed.insist("bring all members in sync", target::isInSync);
    }

    /** Adds the spare machine, or removes a node if there is no spare. */
    public void resize() {
        for (Machine spare : target.hosts()) {
            if (!members.contains(spare)) {
                members.add(spare);
                joinEmpty(spare);
                return;
            }
        }
        Machine leaving = members.get(random.nextInt(members.size()));
        leaving.stop();
        members.remove(leaving);
        Testbed.insist(
                "remove " + leaving, () -> target.ternCluster(random, "remove", ServerTarget.brokerAddress(leaving)));
        awaitMembers();
    }

    public void ensureSpare() {
        if (members.containsAll(target.hosts())) {
            resize();
        }
    }

    /** Adds the spare machine while a member is down, and returns it. */
    public Machine addSpare() {
        Machine spare = target.hosts().stream()
                .filter(host -> !members.contains(host))
                .findFirst()
                .orElseThrow();
        members.add(spare);
        spare.wipe();
        target.join(spare);
        spare.release();
        Testbed.insist("add " + spare, () -> target.votesInEveryShard(spare));
        return spare;
    }

    public boolean canAddShard() {
        return target.layout().shards() < SHARDS_MAX;
    }

    /** Adds a shard, and keeps one node from becoming its first leader. */
    public void addShardWithout(Machine absent, Machine contact) {
        int shardCount = target.layout().shards() + 1;
        absent.pause();
        boolean isAdded = target.addShard(shardCount, contact);
        absent.resume();
        // A leader that has not seen the absent node yet rejects the request.
        Testbed.insist("add a shard", () -> isAdded || target.addShard(shardCount, contact));
        awaitMembers();
    }

    /** Adds a shard while one node is about to crash. Does nothing if there are as many as a small machine can run. */
    public void addShard() {
        int shardCount = target.layout().shards() + 1;
        if (!canAddShard()) {
            return;
        }
        Machine victim = members.get(random.nextInt(members.size()));
        victim.setCrashPoint(1 + random.nextInt(60), random.nextBoolean());
        Testbed.insist("add a shard", () -> {
            boolean isAdded = target.addShard(shardCount, members.get(random.nextInt(members.size())));
            victim.awaitCrashPoint(Duration.ZERO);
            return isAdded;
        });
        awaitMembers();
    }

    /** Finalizes an upgrade while a leader is about to crash, and then gives a topic an uneven partition count. */
    public void finalizeUpgrade() {
        Machine victim = target.leader(random);
        victim.setCrashPoint(1 + random.nextInt(20 * target.layout().shards()), random.nextBoolean());
        Testbed.insist(
                "finalize the upgrade", () -> target.finalizeUpgrade(members.get(random.nextInt(members.size()))));
        victim.awaitCrashPoint(CRASH_POINT_TIMEOUT);
        String topic = AdminClient.REPARTITIONED_TOPIC;
        Testbed.insist("grow " + topic, () -> {
            Recorder.Call call = target.testbed()
                    .recorder()
                    .invoke(Operation.of("run", Type.SET_PARTITIONS)
                            .topic(topic)
                            .value(FINALIZED_TOTAL));
            try {
                target.restClient(List.of(members.get(random.nextInt(members.size()))))
                        .setTotalPartitions(topic, FINALIZED_TOTAL);
                call.complete(Outcome.OK);
                return true;
            } catch (IOException e) {
                call.complete(Outcome.UNKNOWN);
                return false;
            }
        });
        awaitMembers();
    }

    /** Changes to three replicas, or from three to five, and crashes one node meanwhile. Returns the new count. */
    public int setReplicas() {
        int replicas = target.layout().replicas() == 3 ? 5 : 3;
        Testbed.insist("set the replicas", () -> target.setReplicas(replicas, random));
        Machine victim = members.get(random.nextInt(members.size()));
        victim.setCrashPoint(1 + random.nextInt(60), random.nextBoolean());
        victim.awaitCrashPoint(CRASH_POINT_TIMEOUT);
        awaitMembers();
        return replicas;
    }

    /** Restarts a standalone server as a cluster of one, and lets two nodes join. One of the three crashes. */
    public void formCluster() {
        Machine first = members.get(0);
        first.stop();
        List<Machine> added = target.admit(2);
        target.bootstrap(first, List.of(first));
        added.forEach(target::join);
        startAll(members);
    }

    /** Lets two nodes join at once. One of them crashes. */
    public void addNodes() {
        List<Machine> added = target.admit(2);
        added.forEach(target::join);
        startAll(added);
    }

    private void startAll(List<Machine> machines) {
        Machine victim = machines.get(random.nextInt(machines.size()));
        machines.stream().filter(machine -> !machine.equals(victim)).forEach(Machine::release);
        startThroughCrashPoints(victim, 30, target.layout().shards(), random);
        awaitMembers();
    }

    /** Extends topics to all shards. Only one gets a command of its own, because each costs the start of a JVM. */
    public void extendTopics() {
        Testbed testbed = target.testbed();
        List<String> topics = new HistoryReader(testbed.output())
                .read().stream(Type.CREATE_TOPIC)
                        .filter(Trait.EXTENSIBLE::isIn)
                        .map(Operation::topic)
                        .toList();
        String byCommand = topics.get(random.nextInt(topics.size()));
        for (String topic : topics) {
            boolean isEven = topic.equals(AdminClient.PRIORITY_TOPIC) || random.nextInt(4) == 0;
            Recorder.Call call = testbed.recorder()
                    .invoke(Operation.of("run", Type.SET_PARTITIONS).topic(topic));
            Testbed.insist("extend " + topic, () -> target.extend(topic, isEven, topic.equals(byCommand), random));
            call.complete(Outcome.OK);
        }
    }

    /** Kills all nodes of one zone for the rest of the run, and returns the zone. */
    public String loseZone() {
        Testbed.insist("spread the replicas over the zones", target::isSpreadOverZones);
        String zone = target.zone(members.get(random.nextInt(members.size())));
        target.lose(zone);
        return zone;
    }

    /** Rebuilds the cluster from the longest logs. Every node survives, so nothing may be lost. */
    public void rescue() {
        members.forEach(Machine::kill);
        Map<Machine, JsonNode> positions = new HashMap<>();
        for (Machine member : members) {
            Testbed.insist(
                    "inspect " + member,
                    () -> target.tern(member, "cluster", "rescue", "--data", member.data(), "--json")
                            .map(json -> positions.put(member, Json.parse(json)) == null)
                            .isPresent());
        }
        Machine first = longest(positions, 0);
        for (int shard = 1; shard < target.layout().shards(); shard++) {
            Machine source = longest(positions, shard);
            if (!source.equals(first)) {
                Path directory = new NodeFiles(first, shard).root();
                Shell.run("rm", "-rf", directory);
                Shell.run("cp", "-a", new NodeFiles(source, shard).root(), directory);
            }
        }
        first.sync();
        repeatThroughCrashPoint(
                first,
                "rescue",
                12,
                () -> target.tern(first, "cluster", "rescue", "--data", first.data(), "--yes")
                        .isPresent());
        foundAround(first);
    }

    private Machine longest(Map<Machine, JsonNode> positions, int shard) {
        Machine longest = members.get(0);
        for (Machine member : members) {
            if (position(positions.get(member), shard) > position(positions.get(longest), shard)) {
                longest = member;
            }
        }
        return longest;
    }

    private static long position(JsonNode report, int shard) {
        return (shard == 0 ? report : report.path("shards").path(shard))
                .path("position")
                .asLong(-1);
    }

    /**
     * Takes a backup while no client can reach the servers, loses all disks, and restores the backup. The clients have
     * seen nothing that the backup lacks, so nothing may be lost.
     */
    public void restore() {
        Network.Cut cut = target.testbed().network().separate(target.clients(), target.hosts());
        Path backups = target.testbed().scratch().resolve("backups-" + Time.nowMicros());
        Machine first = members.get(random.nextInt(members.size()));
        Testbed.insist(
                "take a backup",
                () -> target.tern(first, "backup", backups, "--connect", ServerTarget.brokerAddress(first))
                        .isPresent());
        members.forEach(Machine::kill);
        cut.heal();
        first.wipe();
        List<Object> words = new ArrayList<>(List.of("restore", backups, "--data", first.data(), "--hold", "1s"));
        target.keyFile().ifPresent(key -> words.addAll(List.of("--key", key)));
        repeatThroughCrashPoint(
                first, "restore", 20, () -> target.tern(first, words.toArray()).isPresent());
        foundAround(first);
    }

    private void repeatThroughCrashPoint(Machine machine, String name, int stepsPerShard, BooleanSupplier command) {
        machine.setCrashPoint(1 + random.nextInt(stepsPerShard * target.layout().shards()), random.nextBoolean());
        boolean isDone = command.getAsBoolean();
        machine.awaitCrashPoint(Duration.ZERO);
        if (!isDone && !command.getAsBoolean()) {
            throw new IllegalStateException("the interrupted " + name + " cannot be repeated; see " + machine + ".log");
        }
    }

    /** Starts a cluster of one, and lets the other members join it with empty directories. All are held down. */
    void foundAround(Machine first) {
        target.bootstrap(first, List.of(first));
        first.release();
        for (Machine member : members) {
            if (!member.equals(first)) {
                member.wipe();
                target.join(member);
                member.release();
            }
        }
        awaitMembers();
    }
}
