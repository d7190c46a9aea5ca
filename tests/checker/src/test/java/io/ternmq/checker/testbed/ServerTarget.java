package io.ternmq.checker.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Codec;
import io.ternmq.checker.client.KcatClient;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Rest;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Processes of {@code tern server}: one standalone server, or the nodes of a cluster and a spare machine. With
 * {@link Sites}, the last machine is the second site instead. */
public final class ServerTarget implements Target {
    static final int PORT = 10_911;
    private static final int PORTS_PER_SHARD = 10;
    private static final int ZONES = 3;
    private static final int GROWN_NODES = 5;
    private static final int LAG_ENTRIES_MAX = 50;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    /** Leaves a node the time to wait for another one that is frozen. */
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration BACKUP_PAUSE = Duration.ofSeconds(10);
    private static final JsonNode EMPTY = MissingNode.getInstance();

    private final Testbed testbed;
    private final Applications applications;
    private final Layout initial;
    private volatile Layout layout;
    private final Version applicationVersion;
    private final boolean erasesSoon;
    private final boolean keepsFreedSegments;
    private final List<String> settings = new ArrayList<>();
    private final List<Machine> hosts;
    private final List<Machine> members = new CopyOnWriteArrayList<>();
    private final List<Machine> lost = new CopyOnWriteArrayList<>();
    private final Map<Machine, Version> versions = new ConcurrentHashMap<>();
    private final Map<Machine, List<String>> bootstrapFlags = new ConcurrentHashMap<>();
    private final Optional<NodeCertificates> certificates;
    private final Machine operator;
    private final Backups backups;
    private final Optional<Backups> runningBackups;
    private final Optional<Administrator> administrator;
    private final Optional<Sites> sites;
    private volatile Optional<Login> login = Optional.empty();
    private volatile Rest rest = new Rest(STATUS_TIMEOUT, login);
    private volatile Rest operatorRest = rest;

    /**
     * What a run needs of the servers.
     *
     * @param compaction within seconds, which also deletes the messages of topics without their own retention
     * @param overload by a burst of a few megabytes
     * @param shards at least two, so that transactions span them
     * @param archive small disks and segments, which are freed and erased soon
     * @param history freed segments stay for the next backup, so that every time between two can be restored
     * @param runningBackups during all faults, to a destination of their own
     * @param standby at a second site
     */
    public record Needs(
            boolean users,
            boolean compaction,
            boolean overload,
            boolean shards,
            boolean archive,
            boolean history,
            boolean runningBackups,
            boolean standby) {}

    /**
     * @param replicas 0 for every node
     * @param grows whether there are machines for five nodes in three zones
     * @param hasNames whether the nodes are known by {@link Names}
     */
    public record Layout(int nodes, int shards, int replicas, boolean grows, boolean hasNames) {
        public Layout(int nodes, int shards, int replicas, boolean grows) {
            this(nodes, shards, replicas, grows, false);
        }

        public Layout(int nodes, int shards, int replicas) {
            this(nodes, shards, replicas, false);
        }

        public boolean isCluster() {
            return nodes > 1;
        }
    }

    /** @param random chooses the segment size, and whether nodes use TLS */
    public ServerTarget(
            Testbed testbed,
            Applications applications,
            Layout layout,
            Needs needs,
            Version version,
            Version applicationVersion,
            Random random) {
        this.testbed = testbed;
        this.applications = applications;
        this.initial = layout;
        this.layout = layout;
        this.applicationVersion = applicationVersion;
        this.erasesSoon = needs.archive();
        this.keepsFreedSegments = needs.archive() && needs.history();
        int hostCount = layout.isCluster() || needs.standby() ? layout.nodes() + 1 : 1;
        hosts = IntStream.rangeClosed(1, layout.grows() ? GROWN_NODES : hostCount)
                .mapToObj(number -> testbed.add("node" + number, 10 + number))
                .toList();
        members.addAll(hosts.subList(0, layout.nodes()));
        operator = testbed.add("operator", 4);
        if (layout.hasNames()) {
            testbed.names()
                    .introduce(
                            hosts,
                            Stream.concat(Stream.of(operator), clients().stream())
                                    .toList());
            clients().forEach(client -> client.addJvmOption("-Dsun.net.inetaddr.ttl=3"));
        }
        // A segment must hold one of librdkafka's batches.
        boolean hasSmallSegments = (random.nextBoolean() || needs.compaction() || needs.archive()) && !needs.overload();
        int segmentKib = hasSmallSegments ? 256 : 4_096;
        settings.addAll(List.of(
                "mqtt.port=1883",
                "log.segment-size=" + segmentKib + "KiB",
                "log.checkpoint-size=512KiB",
                "transaction.timeout=3s",
                "transaction.check-interval=5s",
                "transaction.check-max=1000"));
        if (needs.compaction()) {
            settings.addAll(List.of("log.retention-time=2s", "log.retention-size=1MiB"));
        }
        if (needs.archive()) {
            settings.add("log.reserve-size=16MiB");
        }
        if (needs.compaction() || (needs.archive() && !needs.history() && !needs.standby())) {
            settings.add("backup.grace=2s");
            testbed.recorder().record(Operation.of("run", Type.SHORT_GRACE).value(segmentKib * 1_024L));
        }
        if (needs.overload()) {
            settings.add("memory.budget-size=24MiB");
        }
        administrator = needs.users() ? Optional.of(new Administrator(testbed)) : Optional.empty();
        administrator.ifPresent(user -> settings.add("access.key-file=" + user.keyFile()));
        certificates = hosts.size() > 1 && !needs.standby() && random.nextInt(3) == 0
                ? Optional.of(new NodeCertificates(testbed.scratch(), hosts))
                : Optional.empty();
        hosts.forEach(host -> versions.put(host, version));
        versions.put(operator, applicationVersion);
        sites = needs.standby() ? Optional.of(new Sites(this, testbed, hosts)) : Optional.empty();
        sites.ifPresent(both -> versions.put(both.standby(), applicationVersion)); // it is upgraded first
        backups = new Backups(this, operator, testbed.scratch().resolve("backups"));
        runningBackups = Optional.of(
                        new Backups(this, operator, testbed.scratch().resolve("running-backups")))
                .filter(any -> needs.runningBackups());
    }

    @Override
    public void start() {
        for (Machine member : members) {
            bootstrap(member, members);
            member.release();
        }
        Testbed.insist("start the servers", this::isInSync);
        login = administrator.map(user -> user.create(members.get(0)));
        login.ifPresent(user -> testbed.machines().forEach(machine -> machine.logIn(user)));
        rest = new Rest(STATUS_TIMEOUT, login);
        operatorRest = new Rest(HEALTH_TIMEOUT, login);
        Testbed.repeat("leaders", new LeaderMonitor(this)::poll);
        runningBackups.ifPresent(running -> Testbed.repeat("backups", () -> {
            Time.letPass(BACKUP_PAUSE);
            var _ = running.attempt();
        }));
        sites.ifPresent(both -> {
            both.activate(servers());
            both.startStandby(both.standby());
        });
        applications.start(applicationVersion, "tern://" + address(), entrances());
    }

    /** Returns the addresses of all hosts, for a client. */
    String address() {
        return addresses(entrances());
    }

    private List<Machine> entrances() {
        return sites.map(Sites::entrances).orElse(hosts);
    }

    public Sites sites() {
        return sites.orElseThrow();
    }

    /** Returns the release on which the applications have started, if they take part in the upgrade. */
    public Optional<Version> releasedApplications() {
        return applications.released();
    }

    /** Installs the version for the application's next start. */
    void installApplication(Machine application, Version version) {
        applications.install(application, version, "tern://" + address(), entrances());
    }

    Optional<Login> login() {
        return login;
    }

    RestClient restClient(List<Machine> nodes) {
        return new RestClient(
                new Rest(Duration.ofSeconds(7), login),
                nodes.stream().map(Machine::address).toList(),
                0);
    }

    KcatClient kcat() {
        return new KcatClient(members.stream().map(Machine::address).toList(), login, testbed.scratch(), Codec.NONE);
    }

    Optional<Path> keyFile() {
        return administrator.map(Administrator::keyFile);
    }

    static String brokerAddress(Machine machine) {
        return machine.host() + ":" + PORT;
    }

    /** Makes the machine one of the first nodes of a new cluster, at its next start. */
    void bootstrap(Machine machine, List<Machine> firstNodes) {
        install(machine, layout.isCluster() ? List.of("--cluster", addresses(firstNodes)) : List.of());
    }

    /** Makes the machine join the other members, at its next start. */
    void join(Machine machine) {
        List<Machine> others =
                members.stream().filter(other -> !other.equals(machine)).toList();
        install(machine, List.of("--join", addresses(others)));
    }

    /** Sets the flags that say what the machine is, for its next start. */
    void install(Machine machine, List<String> flags) {
        bootstrapFlags.put(machine, flags);
        install(machine, versions.get(machine));
    }

    private static String addresses(List<Machine> machines) {
        return machines.stream().map(ServerTarget::brokerAddress).collect(Collectors.joining(","));
    }

    @Override
    public void install(Machine machine, Version version) {
        versions.put(machine, version);
        List<String> command =
                version.tern("server", "--data", machine.data(), "--host", machine.address(), "--port", PORT);
        if (initial.hasNames()) {
            command.addAll(List.of("--advertise", machine.host()));
        }
        command.addAll(bootstrapFlags.getOrDefault(machine, List.of()));
        Stream.concat(settings.stream(), layoutSettings(machine).stream())
                .forEach(setting -> command.addAll(List.of("--set", setting)));
        sites.ifPresent(both -> both.settings(machine).forEach(setting -> command.addAll(List.of("--set", setting))));
        if (erasesSoon) {
            command.addAll(List.of("--set", "log.erasure-time=1m"));
        }
        certificates
                .filter(files -> layout.isCluster())
                .ifPresent(files -> command.addAll(
                        List.of("--config", files.settings(machine).toString())));
        machine.install(command);
    }

    public Version version(Machine machine) {
        return versions.get(machine);
    }

    /** They keep naming the initial numbers of shards and replicas. */
    private List<String> layoutSettings(Machine machine) {
        if (!layout.isCluster()
                || bootstrapFlags.getOrDefault(machine, List.of()).contains("--standby")) {
            return List.of("server.shards=" + initial.shards());
        }
        List<String> all = new ArrayList<>(List.of(
                "cluster.shards=" + initial.shards(),
                "cluster.replicas=" + initial.replicas(),
                // With several shards, a small machine is too busy for the default.
                "cluster.election-timeout=" + (initial.shards() == 1 && !initial.grows() ? "1s" : "2s"),
                "cluster.balance-delay=20s"));
        if (layout.grows()) {
            all.add("node.zone=" + zone(machine));
        }
        return Collections.unmodifiableList(all);
    }

    /** Makes the next hosts members, and returns them. They are still held down. */
    List<Machine> admit(int count) {
        List<Machine> added = hosts.subList(members.size(), members.size() + count);
        members.addAll(added);
        layout = new Layout(members.size(), layout.shards(), layout.replicas(), layout.grows());
        return added;
    }

    /** The list of members is never empty meanwhile, because other threads read it. */
    void setMembers(List<Machine> machines) {
        machines.stream().filter(machine -> !members.contains(machine)).forEach(members::add);
        members.retainAll(machines);
        layout = new Layout(machines.size(), layout.shards(), layout.replicas());
    }

    /** Kills the zone's nodes for good. The cluster still lists them as replicas. */
    void lose(String zone) {
        lost.addAll(members.stream().filter(member -> zone(member).equals(zone)).toList());
        lost.forEach(Machine::kill);
        members.removeAll(lost);
    }

    /** Runs {@code tern} on the machine, and returns its output if it succeeds. */
    Optional<String> tern(Machine machine, Object... arguments) {
        return machine.execute(versions.get(machine).tern(arguments));
    }

    /** Runs {@code tern} on the operator's machine, whose clock and disk never fail. */
    Machine.Completion operate(List<Object> arguments) {
        return operator.complete(versions.get(operator).tern(arguments.toArray()));
    }

    /** Runs {@code tern cluster} against a random member. */
    boolean ternCluster(Random random, String command, String argument) {
        Machine member = members.get(random.nextInt(members.size()));
        List<Object> words = new ArrayList<>(List.of("cluster", command, argument, "--node", brokerAddress(member)));
        certificates.ifPresent(files -> words.addAll(List.of("--config", files.settings(member))));
        return tern(member, words.toArray()).isPresent();
    }

    /** Asks the member once to add a shard. */
    boolean addShard(int shardCount, Machine member) {
        boolean isAdded = tern(
                        member, "cluster", "add-shard", "--shards", shardCount, "--connect", brokerAddress(member))
                .isPresent();
        if (isAdded) {
            layout = new Layout(layout.nodes(), shardCount, layout.replicas(), layout.grows());
        }
        return isAdded;
    }

    /** Asks the member once to finalize the upgrade. Unlike a command, REST takes effect within a crash point's reach. */
    boolean finalizeUpgrade(Machine member) {
        try {
            JsonNode newest =
                    rest.call(member.address(), "GET", "cluster/upgrade", "").path("newestLevel");
            return rest.call(member.address(), "PUT", "cluster/upgrade", "{\"level\": " + newest + "}")
                    .path("level")
                    .equals(newest);
        } catch (IOException e) {
            member.note("finalizing failed: " + e.getMessage());
            return false;
        }
    }

    /** Asks a random member once to change the replica count. */
    boolean setReplicas(int replicas, Random random) {
        Machine member = members.get(random.nextInt(members.size()));
        boolean isSet = tern(member, "cluster", "set-replicas", replicas, "--connect", brokerAddress(member))
                .isPresent();
        if (isSet) {
            layout = new Layout(layout.nodes(), layout.shards(), replicas, layout.grows());
        }
        return isSet;
    }

    /** Asks a random member once to extend the topic to three shards. */
    boolean extend(String topic, boolean isEven, boolean byCommand, Random random) {
        int count = isEven ? AdminClient.EXTENDED_PARTITIONS : AdminClient.UNEVEN_TOTAL;
        Machine member = members.get(random.nextInt(members.size()));
        if (byCommand) {
            return tern(
                            member,
                            "topic",
                            "set",
                            topic,
                            isEven ? "--queues" : "--partitions",
                            count,
                            "--connect",
                            brokerAddress(member))
                    .isPresent();
        }
        try {
            var _ = rest.call(
                    member.address(),
                    "PUT",
                    "topics/" + topic,
                    Rest.json(Map.of(isEven ? "partitions" : "totalPartitions", count)));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    String zone(Machine machine) {
        return "zone-" + hosts.indexOf(machine) % ZONES;
    }

    /** Returns whether each zone has fewer than half of each shard's replicas, and no more of them will move. */
    boolean isSpreadOverZones() {
        List<List<Machine>> shards =
                IntStream.range(0, layout.shards()).mapToObj(this::replicasOf).toList();
        List<Machine> all = shards.stream().flatMap(List::stream).toList();
        boolean isSpread = shards.stream()
                .map(replicas -> replicas.stream().map(this::zone).toList())
                .allMatch(zones -> zones.size() == layout.replicas()
                        && zones.stream().allMatch(zone -> 2 * Collections.frequency(zones, zone) < zones.size()));
        boolean isBalanced = members.stream()
                .allMatch(one -> members.stream()
                        .filter(other -> zone(other).equals(zone(one)))
                        .allMatch(other -> Collections.frequency(all, one) - Collections.frequency(all, other) <= 1));
        return isSpread && isBalanced && isInSync();
    }

    /** Asks once for a transfer, which may fail. */
    public void transferLeadership(Machine machine, int shard, Random random) {
        var _ = ternCluster(random, "transfer", machine.host() + ":" + (PORT + shard * PORTS_PER_SHARD));
    }

    public Layout layout() {
        return layout;
    }

    Testbed testbed() {
        return testbed;
    }

    List<Machine> hosts() {
        return hosts;
    }

    /** The procedures change this list. */
    List<Machine> members() {
        return members;
    }

    public Backups backups() {
        return backups;
    }

    @Override
    public List<Machine> servers() {
        return List.copyOf(members);
    }

    @Override
    public List<Machine> clients() {
        return applications.both();
    }

    @Override
    public List<Machine> restartableClients() {
        return List.of(applications.first());
    }

    @Override
    public List<Machine> upgradeOrder() {
        return sites.isPresent() ? servers() : hosts;
    }

    @Override
    public Machine leader(Random random) {
        List<Machine> servers = servers();
        Machine fallback = servers.get(random.nextInt(servers.size()));
        return leader(random.nextInt(layout.shards())).orElse(fallback);
    }

    public Optional<Machine> leader(int shard) {
        return replicas(shard).entrySet().stream()
                .filter(replica -> replica.getValue().path("role").asText().equals("leader"))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Returns the surviving machines that store the shard, as its leader sees them, or none if no leader responds. */
    public List<Machine> replicasOf(int shard) {
        return hosts.stream()
                .filter(replicas(shard)::containsKey)
                .filter(host -> !lost.contains(host))
                .toList();
    }

    boolean votesInEveryShard(Machine machine) {
        return IntStream.range(0, layout.shards())
                        .allMatch(shard -> votes(replicas(shard).getOrDefault(machine, EMPTY)))
                && responds(machine);
    }

    private static boolean votes(JsonNode replica) {
        return replica.path("role").asText().matches("leader|follower");
    }

    private Map<Machine, JsonNode> replicas(int shard) {
        String query = layout.shards() == 1 ? "" : "?broker=broker-a" + (shard == 0 ? "" : "-shard-" + shard);
        Map<Machine, JsonNode> replicas = new HashMap<>();
        for (Machine member : members) {
            for (JsonNode item : get(member, "cluster/nodes" + query)
                    .map(r -> r.path("items"))
                    .orElse(EMPTY)) {
                hosts.stream()
                        .filter(host -> item.path("address").asText().startsWith(host.host() + ":"))
                        .forEach(host -> replicas.merge(host, item, (a, b) -> EMPTY));
            }
            if (!replicas.isEmpty()) {
                break;
            }
        }
        return replicas;
    }

    private Optional<JsonNode> get(Machine member, String path) {
        try {
            return Optional.of(rest.call(member.address(), "GET", path, ""));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Sends a message that no rule looks at. */
    public boolean acceptsSend(Machine member) {
        return acceptsSend(member, rest);
    }

    /** Like {@link #acceptsSend(Machine)}, with time for a busy machine. */
    boolean acceptsSendSlowly(Machine member) {
        return acceptsSend(member, operatorRest);
    }

    private static boolean acceptsSend(Machine member, Rest client) {
        try {
            var _ = client.call(member.address(), "POST", "topics/pause-probe/messages", "{\"body\": \"probe\"}");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    boolean responds(Machine member) {
        return get(member, "topics?limit=1").isPresent();
    }

    @Override
    public boolean isInSync() {
        return members.stream().allMatch(this::responds)
                && (!layout.isCluster() || IntStream.range(0, layout.shards()).allMatch(this::isInSync));
    }

    private boolean isInSync(int shard) {
        Map<Machine, JsonNode> replicas = replicas(shard);
        boolean isComplete = replicas.size() == (layout.replicas() == 0 ? members.size() : layout.replicas());
        lost.forEach(replicas::remove);
        return isComplete
                && members.containsAll(replicas.keySet())
                && replicas.values().stream()
                        .allMatch(replica ->
                                votes(replica) && replica.path("behind").asLong(Long.MAX_VALUE) < LAG_ENTRIES_MAX);
    }

    @Override
    public void compareReplicas() {
        for (int shard = 0; layout.isCluster() && shard < layout.shards(); shard++) {
            int number = shard;
            ReplicaComparison.record(testbed.recorder(), shard, () -> replicasOf(number));
        }
    }

    public ProblemLists problems() {
        return new ProblemLists(testbed.recorder(), operatorRest);
    }

    @Override
    public void backUpFreedSegments() {
        if (keepsFreedSegments) {
            var _ = backups.take();
        }
    }

    @Override
    public void awaitNoProblems(List<String> lasting) {
        runningBackups.ifPresent(Backups::take);
        sites.ifPresent(Sites::awaitStandby);
        List<String> expected = new ArrayList<>(lasting);
        lost.forEach(node -> expected.add("node-down " + node.host()));
        problems().awaitClear(servers(), expected);
    }

    @Override
    public void recordLogSizes() {
        for (int shard = 0; shard < layout.shards(); shard++) {
            for (Machine member : members) {
                new NodeFiles(member, shard).recordLogSize(testbed.recorder());
            }
        }
    }
}
