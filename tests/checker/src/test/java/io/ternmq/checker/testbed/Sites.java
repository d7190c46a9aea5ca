package io.ternmq.checker.testbed;

import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.Rest;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Two sites that share a backup destination. Site A is the target's server or cluster, and site B is one more machine.
 * The target's members are those of the active site, and clients know only addresses that lead there. Thread-safe.
 */
public final class Sites {
    private static final String A = "site-a";
    private static final String B = "site-b";
    private static final Duration PROBE_PAUSE = Duration.ofMillis(150);

    private final ServerTarget target;
    private final Testbed testbed;
    private final SharedStore store;
    private final Machine second;
    private final List<Machine> entrances;
    private final Rest monitoring = new Rest(Duration.ofSeconds(5), Optional.empty());
    private volatile Machine standby;
    private volatile int promotions;

    Sites(ServerTarget target, Testbed testbed, List<Machine> hosts) {
        this.target = target;
        this.testbed = testbed;
        store = new SharedStore(testbed, List.of(A, B));
        second = hosts.get(hosts.size() - 1);
        standby = second;
        entrances = IntStream.range(1, hosts.size())
                .mapToObj(number -> testbed.add("entrance" + number, 100 + number))
                .toList();
        target.clients().forEach(client -> client.addJvmOption("-D" + KafkaClient.REBOOTSTRAP_MS + "=5000"));
    }

    /** Returns the addresses that clients know, as machines that run nothing. */
    List<Machine> entrances() {
        return entrances;
    }

    SharedStore store() {
        return store;
    }

    public Machine standby() {
        return standby;
    }

    private String nameOf(Machine machine) {
        return machine.equals(second) ? B : A;
    }

    /** Returns the machines of the site on which this one stands. */
    List<Machine> siteOf(Machine machine) {
        return target.hosts().stream()
                .filter(host -> nameOf(host).equals(nameOf(machine)))
                .toList();
    }

    /** The ordinary backups are frequent, because each lets the site delete freed segments. */
    List<String> settings(Machine machine) {
        return List.of(
                "backup.destination=" + store.destination(nameOf(machine)),
                "backup.interval=20s",
                "backup.keep=3",
                "backup.continuous=true");
    }

    /** Starts a machine that is held down with {@code --standby}. */
    void startStandby(Machine machine) {
        standby = machine;
        machine.setServing(false);
        target.install(
                machine, List.of("--standby", store.destination(nameOf(machine)).toString()));
        machine.release();
    }

    /** Makes the machines the active site, and takes the clients away from all others. */
    synchronized void activate(List<Machine> machines) {
        if (!nameOf(machines.get(0)).equals(nameOf(target.servers().get(0)))) {
            promotions++;
        }
        target.setMembers(machines);
        target.hosts().forEach(host -> host.setServing(machines.contains(host)));
        Map<String, Machine> routes = new HashMap<>();
        for (int i = 0; i < entrances.size(); i++) {
            routes.put(entrances.get(i).address(), machines.get(i % machines.size()));
        }
        testbed.network()
                .redirect(
                        routes,
                        target.clients(),
                        target.hosts().stream()
                                .filter(host -> !machines.contains(host))
                                .toList());
    }

    /** Cuts the link between the machine's site and the store. */
    public Network.Cut cutLink(Machine machine) {
        return store.cut(nameOf(machine));
    }

    /** Takes the store's free space. Call {@link #keepFull} to take what has been freed since. */
    public Network.Cut fillStore() {
        Recorder.Call outage = testbed.recorder()
                .invoke(Operation.of(nameOf(target.servers().get(0)), Type.STORE_OUTAGE)
                        .key("full"));
        keepFull();
        return () -> {
            store.disk().free();
            outage.complete(Outcome.OK);
        };
    }

    public void keepFull() {
        store.disk().fill();
    }

    /** Sends directly to each machine of the active site, also once it is replaced. The result ends that. */
    public Runnable probeActiveSite() {
        return probe(target.servers(), promotions);
    }

    /** Like {@link #probeActiveSite}, for the site that the standby is about to become. */
    Runnable probeStandby() {
        return probe(List.of(standby), promotions + 1);
    }

    private Runnable probe(List<Machine> machines, int generation) {
        var isOver = new AtomicBoolean();
        List<CompletableFuture<Void>> threads = machines.stream()
                .map(machine -> Testbed.start("probe " + machine, () -> {
                    while (!isOver.get()) {
                        Recorder.Call call = testbed.recorder()
                                .invoke(Operation.of(nameOf(machine), Type.PROBE)
                                        .value(generation)
                                        .detail(machine.name()));
                        call.complete(target.acceptsSendSlowly(machine) ? Outcome.OK : Outcome.UNKNOWN);
                        Time.letPass(PROBE_PAUSE);
                    }
                }))
                .toList();
        return () -> {
            isOver.set(true);
            threads.forEach(CompletableFuture::join);
        };
    }

    /** Waits until the standby has what the active site stores now, and neither has a problem with the other. */
    public void awaitStandby() {
        Testbed.insist("bring all members in sync", target::isInSync);
        long sinceMs = System.currentTimeMillis();
        Machine member = target.servers().get(0);
        Testbed.insist(
                "see the standby " + standby + " catch up",
                () -> target.acceptsSendSlowly(member)
                        && standbyTimeMs().orElse(0L) >= sinceMs
                        && monitoring.page(standby.address(), "/health/standby").isPresent());
        Testbed.insist(
                "see the problem backup-behind end",
                () -> target.problems()
                        .record(member)
                        .filter(problems -> !problems.contains("backup-behind"))
                        .isPresent());
    }

    /** Returns the time of the standby's newest entry; empty if no standby responds. */
    Optional<Long> standbyTimeMs() {
        return monitoring.page(standby.address(), "/metrics").stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith("ternmq_standby_data_timestamp_seconds "))
                .map(line -> Math.round(Double.parseDouble(line.substring(line.indexOf(' '))) * 1_000))
                .findFirst();
    }
}
