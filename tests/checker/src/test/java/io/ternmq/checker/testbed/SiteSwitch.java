package io.ternmq.checker.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.AdminClient.Stored;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * One promotion of {@code docs/operate/standby.md}, until the old site is the standby and a first site that was a
 * cluster is one again. Not thread-safe.
 */
public final class SiteSwitch {
    /** A promotion reports the newest entry of any shard. A round takes the other shards a little earlier. */
    private static final long ROUND_MICROS = 2 * Time.SECOND_MICROS;

    /** For so long, clients stay with an old site that is only cut off. */
    private static final Duration DNS_TIME = Duration.ofSeconds(2);

    private static final int PROMOTION_STEPS_PER_SHARD = 20;

    private final ServerTarget target;
    private final Sites sites;
    private final Recorder recorder;
    private final Random random;
    private final boolean isInterrupted;
    private final List<Machine> old;
    private final Machine next;
    private long dataTimeMs;

    /** @param isInterrupted whether the standby crashes during its promotion */
    public SiteSwitch(ServerTarget target, Random random, boolean isInterrupted) {
        this.target = target;
        this.sites = target.sites();
        this.recorder = target.testbed().recorder();
        this.random = random;
        this.isInterrupted = isInterrupted;
        this.old = target.servers();
        this.next = sites.standby();
    }

    /** Switches while both sites work. */
    public void asPlanned() {
        sites.awaitStandby();
        List<Runnable> probes = List.of(sites.probeActiveSite(), sites.probeStandby());
        List<Recorder.Call> outages = beginOutages();
        promote("--planned");
        sites.activate(List.of(next));
        outages.forEach(outage -> outage.complete(Outcome.OK));
        recorder.record(Operation.of(next.name(), Type.PLANNED_SWITCH));
        awaitFence();
        probes.forEach(Runnable::run);
        old.forEach(Machine::stop);
        returnAsStandby();
        if (!diverged().isEmpty()) {
            throw new IllegalStateException(
                    "after a planned switch, the old site has set its log aside: " + diverged());
        }
        formCluster();
    }

    /** Cuts the power of the active site, which in a third of the cases has lost its link to the store before. */
    public void afterLoss(Duration delay) {
        sites.awaitStandby();
        Runnable oldProbes = sites.probeActiveSite();
        Optional<Network.Cut> link = random.nextInt(3) == 0 ? Optional.of(sites.cutLink(old.get(0))) : Optional.empty();
        Time.letPass(delay);
        old.forEach(Machine::pause);
        old.forEach(Machine::cutPower);
        old.forEach(Machine::resume);
        link.ifPresent(Network.Cut::heal);
        Runnable newProbes = sites.probeStandby();
        failOver(Duration.ZERO);
        // A single server can become the standby at once, but an init system may first start it as a server.
        if (old.size() > 1 || random.nextBoolean()) {
            if (old.size() == 1) {
                target.install(old.get(0), List.of());
            }
            old.forEach(Machine::release);
            awaitFence();
            old.forEach(Machine::stop);
        }
        oldProbes.run();
        newProbes.run();
        recoverTail();
    }

    /** The active site keeps its clients, but reaches neither the store nor the other site until it is replaced. */
    public void afterIsolation(Duration delay) {
        sites.awaitStandby();
        Runnable oldProbes = sites.probeActiveSite();
        Network.Cut link = sites.cutLink(old.get(0));
        Time.letPass(delay);
        Runnable newProbes = sites.probeStandby();
        failOver(DNS_TIME);
        link.heal();
        awaitFence();
        oldProbes.run();
        newProbes.run();
        old.forEach(Machine::stop);
        recoverTail();
    }

    private List<Recorder.Call> beginOutages() {
        return Stream.concat(old.stream(), Stream.of(next))
                .map(Machine::beginOutage)
                .toList();
    }

    private void failOver(Duration beforeClientsMove) {
        promote();
        Time.letPass(beforeClientsMove);
        List<Recorder.Call> outages = beginOutages();
        sites.activate(List.of(next));
        outages.forEach(outage -> outage.complete(Outcome.OK));
        long dataMicros = Time.nowMicros() - (System.currentTimeMillis() - dataTimeMs) * 1_000;
        recorder.record(Operation.of(next.name(), Type.LOST_SITE), Outcome.OK, dataMicros - ROUND_MICROS);
        // The tail would hide a loss that is too large, and a split transaction.
        Stream.concat(
                        Stream.of(AdminClient.PLAIN_TOPIC),
                        new HistoryReader(target.testbed().output()).read().topicsWith(Trait.TRANSACTIONAL))
                .forEach(topic -> Testbed.insist("read " + topic, () -> read(topic)));
    }

    private void promote(String... options) {
        List<Object> words = new ArrayList<>(List.of("standby", "promote", "--data", next.data(), "--json"));
        words.addAll(List.of(options));
        long fences = sites.store().fenceCount();
        // After an interruption, the machine is either still a standby, or finishes the promotion as it starts.
        CompletableFuture<Void> operator = Testbed.start(
                "promotion",
                () -> Testbed.insist("promote " + next, () -> attemptPromotion(words) || target.responds(next)));
        if (isInterrupted) {
            boolean _ = Time.await(
                    Duration.ofMinutes(2),
                    Duration.ofMillis(10),
                    () -> operator.isDone() || sites.store().fenceCount() > fences);
            next.setCrashPoint(
                    1
                            + random.nextInt(
                                    PROMOTION_STEPS_PER_SHARD * target.layout().shards()),
                    random.nextBoolean());
        }
        operator.join();
        next.awaitCrashPoint(Duration.ZERO);
        Testbed.insist("reach " + next, () -> target.responds(next));
    }

    private boolean attemptPromotion(List<Object> words) {
        Optional<Long> standbyTimeMs = sites.standbyTimeMs();
        if (standbyTimeMs.isEmpty()) {
            return false;
        }
        dataTimeMs = standbyTimeMs.get();
        Machine.Completion completion = target.operate(words);
        if (completion.isOk()) {
            JsonNode result = Json.parse(completion.output());
            dataTimeMs = Instant.parse(result.path("dataTime").asText()).toEpochMilli();
        }
        return completion.isOk();
    }

    private boolean read(String topic) {
        String key = "read-" + Time.nowMicros();
        Recorder.Call call =
                recorder.invoke(Operation.of("operator", Type.READ).topic(topic).key(key));
        try {
            for (Stored stored : target.restClient(List.of(next)).read(topic)) {
                recorder.record(Operation.of("operator", Type.STORED)
                        .topic(topic)
                        .key(key)
                        .id(stored.id())
                        .fields(stored.fields())
                        .at(stored.partition(), stored.offset())
                        .value(stored.storedAtMs()));
            }
        } catch (IOException e) {
            call.complete(Outcome.FAILED, e);
            return false;
        }
        call.complete(Outcome.OK);
        return true;
    }

    /** Waits until the old site says that it is fenced, and its replicas agree. */
    private void awaitFence() {
        Testbed.insist(
                "see the old site fenced",
                () -> old.stream()
                        .allMatch(machine -> target.problems()
                                .record(machine)
                                .filter(problems -> problems.contains("site-fenced") && !problems.contains("no-leader"))
                                .isPresent()));
        Time.letPass(Duration.ofSeconds(1)); // for the probes
        for (int shard = 0; old.size() > 1 && shard < target.layout().shards(); shard++) {
            ReplicaComparison.record(recorder, shard, () -> old);
        }
    }

    /** All machines of the old site must be held down. */
    private void returnAsStandby() {
        Machine chosen = old.get(random.nextInt(old.size()));
        old.stream().filter(node -> !node.equals(chosen)).forEach(Machine::wipe);
        sites.startStandby(chosen);
        sites.awaitStandby();
    }

    private List<Path> diverged() {
        return SharedStore.list(sites.standby().data(), "diverged-");
    }

    /** Half of the time, the operator repeats the command, which must store nothing twice. */
    private void recoverTail() {
        returnAsStandby();
        Machine machine = sites.standby();
        Object[] words = {
            "standby",
            "tail",
            "--data",
            machine.data(),
            "--connect",
            ServerTarget.brokerAddress(next),
            "--append",
            "--json"
        };
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            Recorder.Call call = recorder.invoke(Operation.of(machine.name(), Type.TAIL));
            Testbed.insist(
                    "append the tail",
                    () -> target.tern(machine, words)
                            .map(list -> call.operation().value(list.lines().count()))
                            .isPresent());
            call.complete(Outcome.OK);
        }
        diverged().forEach(directory -> Shell.run("rm", "-rf", directory));
        machine.sync();
        formCluster();
    }

    private void formCluster() {
        List<Machine> nodes = sites.siteOf(next);
        if (nodes.size() > 1) {
            next.stop();
            sites.activate(nodes);
            new Procedures(target, random).foundAround(next);
            sites.awaitStandby();
        }
    }
}
