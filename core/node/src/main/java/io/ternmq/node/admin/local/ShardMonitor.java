package io.ternmq.node.admin.local;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Reading;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.problem.AttentionView;
import io.ternmq.admin.problem.GroupRules;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.ServerStats;
import io.ternmq.broker.core.Broker;
import io.ternmq.node.LocalShard;
import io.ternmq.node.admin.history.History;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** The health, statistics and metrics of one shard. Admin threads only. */
final class ShardMonitor implements MonitorAdmin {
    private final LocalShard shard;
    private final AdminService service;
    private final AdminSettings settings;
    private final AdminServices services;
    private final LocalAdmin admin;

    ShardMonitor(LocalAdmin admin) {
        this.admin = admin;
        this.shard = admin.shard();
        this.service = admin.service();
        this.settings = admin.config();
        this.services = admin.services();
    }

    /** Covers this shard and its leader's node. Only callers that name a shard ask. */
    @Override
    public Health health() {
        return HealthRules.health(
                withConditions(admin.problems().sampleOf(shard).current()));
    }

    @Override
    public List<Attention> attention() {
        return AttentionView.of(HealthRules.merge(withConditions(problems())));
    }

    private List<HealthProblem> withConditions(List<HealthProblem> sampled) {
        String name = shard.identity().brokerName();
        List<HealthProblem> conditions = admin.problems().conditions().stream()
                .filter(problem ->
                        problem.subject().equals(name) || shard.node().router().byBrokerName(problem.subject()) == null)
                .toList();
        return Merges.concat(conditions, sampled);
    }

    /** Returns only the sampled problems of this shard, for any user. The caller adds the nodes' conditions. */
    @Override
    public List<HealthProblem> problems() {
        ProblemList sample = admin.problems().sampleOf(shard);
        try {
            admin.problems()
                    .unlessStalled(shard, Principal.OWNER, owner -> sample(admin.withService(owner)))
                    .ifPresent(found -> sample.report("sample", found));
            sample.clear(ProblemKind.TASK_FAILED, shard.identity().brokerName());
        } catch (RejectedException | AdminException failure) {
            if (shard.broker().stats().stoppedReason() == null) { // a stopped shard is a problem of its own
                String name = shard.identity().brokerName();
                sample.raise(ProblemKind.TASK_FAILED.at(
                        name, "the groups of " + name + " cannot be checked: " + failure.getMessage()));
            }
        }
        return sample.current();
    }

    @Override
    public List<HealthProblem> problemsOf(List<String> groups) {
        var lags = AlertSampler.byGroup(service, service.backlog().recent().lags());
        return GroupRules.check(lags, admin, Set.copyOf(groups)::contains).stream()
                .map(problem -> problem.withSince(Instant.ofEpochMilli(shard.timeMs())))
                .toList();
    }

    private List<HealthProblem> sample(LocalAdmin owner) {
        var lags = AlertSampler.byGroup(
                owner.service(), owner.service().backlog().recent().lags());
        List<HealthProblem> ofGroups = Merges.concat(
                GroupRules.check(lags, owner),
                GroupRules.fairKeysIgnored(owner.service().groups().fairGroupsReadByOffset()));
        return shard.number() == 0
                ? Merges.concat(ofGroups, ServiceRules.check(owner, Instant.ofEpochMilli(shard.timeMs())))
                : ofGroups;
    }

    @Override
    public StorageUse storage() {
        ShardSpace space = shard.broker().space();
        return service.topics().storage().withReclaimable(space.deadBytes(), space.graceBytes());
    }

    @Override
    public Stats stats() {
        Broker broker = shard.broker();
        List<Owed> lags = service.backlog().recent().lags();
        ServerStats.Waiting waiting = service.serverStats().waiting();
        ShardStats shardStats = service.serverStats().stats();
        return new Stats(
                broker.traffic().sentCount(),
                broker.traffic().deliveredCount(),
                broker.traffic().allSent().minute().messagesPerSecond(),
                broker.traffic().allDelivered().minute().messagesPerSecond(),
                service.topics().ofApplications().size(),
                broker.catalog().groups().size(),
                lags.stream().mapToLong(Owed::lag).sum(),
                lags.stream().mapToLong(Owed::ageMs).max().orElse(0) / 1_000,
                waiting.deadLetters().values().stream()
                        .mapToLong(Long::longValue)
                        .sum(),
                service.timers().counts().values().stream()
                        .mapToLong(Long::longValue)
                        .sum(),
                waiting.undecided(),
                shardStats.logBytes());
    }

    @Override
    public List<Point> history(HistoryMetric metric, String topic, String group, Duration span) {
        return admin.history().of(shard).points(metric, new History.Subject(topic, group), span);
    }

    @Override
    public List<MetricsSnapshot> metrics() {
        return List.of(new MetricsSnapshot(
                shard.identity().brokerName(),
                admin.process(),
                Merges.concat(
                        brokerMetrics(),
                        Merges.concat(services.backups().apply(shard).metrics(), mqttMetrics())),
                Merges.concat(settings.processMetrics().get(), admin.problems().limitMetrics())));
    }

    /**
     * Most series need the shard's thread. If it hangs or has stopped, the response must still arrive, because it
     * carries the problems. One stopped shard among several is left out instead, which {@code ternmq_shard_up} shows.
     */
    private List<MetricsSnapshot.Family> brokerMetrics() {
        AdminService monitoring = service.forMonitoring();
        boolean isOnlyShardStopped =
                shard.node().router().count() == 1 && shard.broker().stats().stoppedReason() != null;
        return isOnlyShardStopped
                ? BrokerSeries.ofUnwritable()
                : admin.problems()
                        .unlessStalled(
                                shard, Principal.OWNER, owner -> new BrokerSeries(shard.broker()).read(monitoring))
                        .orElseGet(BrokerSeries::ofUnwritable);
    }

    private List<MetricsSnapshot.Family> mqttMetrics() {
        ShardMqtt mqtt = services.mqtt();
        return mqtt == null || shard.number() != 0 ? List.of() : mqtt.metrics();
    }

    @Override
    public Reading reading(Set<AlertMetric> metrics) {
        return new AlertSampler(shard, settings).read(service, metrics);
    }
}
