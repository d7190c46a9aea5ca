package io.ternmq.checker.fault;

import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.testbed.DatabaseTarget;
import io.ternmq.checker.testbed.Machine;
import io.ternmq.checker.testbed.Network;
import io.ternmq.checker.testbed.OutboxSite;
import io.ternmq.checker.testbed.ServerTarget;
import io.ternmq.checker.testbed.Target;
import io.ternmq.checker.testbed.Testbed;
import io.ternmq.checker.testbed.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** One occurrence of a fault. It belongs to the thread that injects and heals the fault. */
public final class Injection {
    final Testbed testbed;
    final Target target;
    final Random random;
    final Duration duration;
    final Version upgrade;
    private final Optional<OutboxSite> outbox;
    private final List<String> victims = new ArrayList<>();
    private final List<Recorder.Call> outages = new ArrayList<>();

    /** @param upgrade the version that an upgrade installs */
    public Injection(
            Testbed testbed, Target target, Optional<OutboxSite> outbox, Version upgrade, Schedule.Entry entry) {
        this.outbox = outbox;
        this.testbed = testbed;
        this.target = target;
        this.upgrade = upgrade;
        this.random = new Random(entry.seed());
        this.duration = entry.duration();
    }

    /** Returns what the fault hit, for people. */
    public String description() {
        return String.join(" ", victims);
    }

    /** Records that the machine does not work properly until this fault is healed. */
    Machine impair(Machine machine) {
        outages.add(machine.beginOutage());
        return machine;
    }

    void onHealed() {
        outages.forEach(outage -> outage.complete(Outcome.OK));
    }

    <T> T note(T victim) {
        victims.add(victim.toString());
        return victim;
    }

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Chooses a server, with a preference for leaders. */
    Machine server() {
        return note(random.nextBoolean() ? target.leader(random) : oneOf(target.servers()));
    }

    List<Machine> serversExcept(Machine machine) {
        return target.servers().stream().filter(other -> !other.equals(machine)).toList();
    }

    ServerTarget servers() {
        return (ServerTarget) target;
    }

    DatabaseTarget database() {
        return (DatabaseTarget) target;
    }

    OutboxSite outbox() {
        return outbox.orElseThrow();
    }

    int shardCount() {
        return target instanceof ServerTarget servers ? servers.layout().shards() : 1;
    }

    Network network() {
        return testbed.network();
    }

    /** Lets the fault last, and then heals it. */
    void healLater(Runnable heal) {
        Time.letPass(duration);
        heal.run();
    }
}
