package io.ternmq.node.admin.local;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Reading;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.common.Issues;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.Backlog;
import io.ternmq.broker.admin.ServerStats;
import io.ternmq.broker.core.Broker;
import io.ternmq.node.LocalShard;
import io.ternmq.node.PerShard;
import io.ternmq.node.admin.history.History;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The health, statistics and metrics of one shard. Admin threads only. */
final class ShardMonitor implements MonitorAdmin {
    private final LocalShard shard;
    private final AdminService service;
    private final AdminSettings settings;
    private final AdminServices services;
    private final PerShard<History> history;
    private final String process;
    private final Path directory;
    private final ShardHealth health;

    ShardMonitor(
            LocalShard shard,
            AdminService service,
            AdminSettings settings,
            AdminServices services,
            PerShard<History> history,
            String process) {
        this.shard = shard;
        this.service = service;
        this.settings = settings;
        this.services = services;
        this.history = history;
        this.process = process;
        this.directory = settings.shardDirectory().apply(shard.number());
        this.health =
                new ShardHealth(shard.broker(), directory, settings.reserveBytes(), settings.isRemotelyReachable());
    }

    @Override
    public Health health() {
        return health.withWarnings();
    }

    @Override
    public List<Attention> attention() {
        List<Attention> ofServer = new ArrayList<>();
        health.health().reasons().forEach(reason -> ofServer.add(Attention.ofServer(Severity.BAD, reason)));
        String openAccessWarning = health.openAccessWarning();
        if (openAccessWarning != null) {
            ofServer.add(Attention.ofServer(Severity.WARN, openAccessWarning));
        }
        var lags = AlertSampler.byGroup(service, service.backlog().recent().lags());
        return Issues.list(ofServer, lags, service.offsets(), service.deadLetters(), service.transactions());
    }

    @Override
    public StorageUse storage() {
        ShardSpace space = shard.broker().space();
        return service.topics().storage().withReclaimable(space.deadBytes(), space.graceBytes());
    }

    @Override
    public Stats stats() {
        Broker broker = shard.broker();
        List<Backlog.Lag> lags = service.backlog().recent().lags();
        ServerStats.Waiting waiting = service.serverStats().waiting();
        ShardStats shardStats = service.serverStats().stats();
        return new Stats(
                broker.traffic().sentCount(),
                broker.traffic().deliveredCount(),
                broker.traffic().allSent().minute().messagesPerSecond(),
                broker.traffic().allDelivered().minute().messagesPerSecond(),
                service.topics().ofApplications().size(),
                broker.catalog().groups().size(),
                lags.stream().mapToLong(Backlog.Lag::messages).sum(),
                lags.stream().mapToLong(Backlog.Lag::waitingMs).max().orElse(0) / 1_000,
                waiting.deadLetters().values().stream()
                        .mapToLong(Long::longValue)
                        .sum(),
                waiting.timed().values().stream().mapToLong(Long::longValue).sum(),
                waiting.undecided(),
                shardStats.logBytes());
    }

    @Override
    public List<Point> history(HistoryMetric metric, String topic, String group, Duration span) {
        return history.of(shard).points(metric, new History.Subject(topic, group), span);
    }

    @Override
    public List<MetricsSnapshot> metrics() {
        return List.of(new MetricsSnapshot(
                shard.identity().brokerName(),
                process,
                Merges.concat(
                        new BrokerSeries(shard.broker()).read(service.forMonitoring()),
                        Merges.concat(services.backups().apply(shard).metrics(), mqttMetrics())),
                settings.processMetrics().get()));
    }

    private List<MetricsSnapshot.Family> mqttMetrics() {
        ShardMqtt mqtt = services.mqtt();
        return mqtt == null || shard.number() != 0 ? List.of() : mqtt.metrics();
    }

    @Override
    public Reading reading(Set<AlertMetric> metrics) {
        return new AlertSampler(shard.identity().brokerName(), shard.broker(), directory).read(service, metrics);
    }
}
