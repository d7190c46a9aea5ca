package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Reading;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.problem.AttentionView;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.admin.local.NodeProblems;
import io.ternmq.node.admin.local.OtherNodes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;

/** The problems and metrics of all nodes and shards. */
record AllMonitors(ShardCalls calls, NodeProblems node, LongSupplier clockMs) implements MonitorAdmin {
    /** A gap of more than this many sampling steps means that the shard was down. */
    private static final int GAP_STEPS_MAX = 6;

    @Override
    public Health health() {
        OtherNodes.Gathered known = node.ofCluster();
        return node.health(Merges.concat(known.conditions(), known.sampled()));
    }

    @Override
    public List<HealthProblem> problems() {
        List<HealthProblem> sampled = sample();
        return HealthRules.merge(Merges.concat(node.ofCluster().conditions(), sampled));
    }

    @Override
    public List<HealthProblem> problemsOf(List<String> groups) {
        return HealthRules.merge(
                calls.items(admin -> admin.monitor().problemsOf(groups)).toList());
    }

    @Override
    public List<Attention> attention() {
        return AttentionView.of(problems());
    }

    /** Skips the shards without a leader, because the node reports them, and a call would wait for an election. */
    private List<HealthProblem> sample() {
        List<ShardHandle> led = calls.shards().stream()
                .filter(shard -> shard.state() != ShardHandle.State.LEADERLESS)
                .toList();
        List<HealthProblem> sampled = new ArrayList<>();
        for (var part : calls.each(led, (shard, admin) -> admin.monitor().problems())) {
            if (part.isSuccess()) {
                sampled.addAll(part.value());
            } else if (part.failure().kind() != AdminException.Kind.FORBIDDEN) {
                String name = part.shard().brokerName();
                sampled.add(ProblemKind.TASK_FAILED
                        .at(
                                name,
                                "the groups of " + name + " cannot be checked: "
                                        + part.failure().detail())
                        .withSince(Instant.ofEpochMilli(clockMs.getAsLong())));
            }
        }
        return sampled;
    }

    @Override
    public StorageUse storage() {
        return calls.merged(admin -> admin.monitor().storage(), StorageUse::merge);
    }

    @Override
    public Stats stats() {
        return calls.merged(admin -> admin.monitor().stats(), Stats::merge);
    }

    @Override
    public List<Point> history(HistoryMetric metric, String topic, String group, Duration span) {
        List<NavigableMap<Long, Double>> shards = new ArrayList<>();
        NavigableSet<Long> times = new TreeSet<>();
        calls.all(admin -> admin.monitor().history(metric, topic, group, span)).forEach(points -> {
            NavigableMap<Long, Double> values = new TreeMap<>();
            points.forEach(point -> values.put(point.time().toEpochMilli(), point.value()));
            shards.add(values);
            times.addAll(values.keySet());
        });
        long stepMs = times.stream()
                .skip(1)
                .mapToLong(timeMs -> timeMs - Objects.requireNonNull(times.lower(timeMs)))
                .min()
                .orElse(0);
        BinaryOperator<Double> merge = metric == HistoryMetric.WAITING ? Math::max : Double::sum;
        return times.stream()
                .map(timeMs -> new Point(
                        Instant.ofEpochMilli(timeMs),
                        shards.stream()
                                .map(values -> valueAt(values, timeMs, stepMs * GAP_STEPS_MAX))
                                .reduce(0.0, merge)))
                .toList();
    }

    @Override
    public List<MetricsSnapshot> metrics() {
        List<MetricsSnapshot> shards =
                new ArrayList<>(calls.items(admin -> admin.monitor().metrics()).toList());
        MetricsSnapshot first = shards.get(0); // the problems are those of the whole cluster, so one shard carries them
        shards.set(
                0,
                new MetricsSnapshot(
                        first.broker(),
                        first.process(),
                        Merges.concat(first.families(), HealthRules.metrics(health().problems())),
                        first.processFamilies()));
        return shards;
    }

    @Override
    public Reading reading(Set<AlertMetric> metrics) {
        return calls.metadata().monitor().reading(metrics);
    }

    /**
     * Returns a shard's value at the given time. Shards sample independently and may be late under load, so a shard may
     * have no sample at that time. A short gap is filled with the previous value, so that the sum over all shards does
     * not appear to drop.
     */
    private static double valueAt(NavigableMap<Long, Double> values, long timeMs, long gapMsMax) {
        Map.Entry<Long, Double> before = values.floorEntry(timeMs);
        long nextMs = Objects.requireNonNullElse(values.ceilingKey(timeMs), timeMs);
        return before != null && nextMs - before.getKey() <= gapMsMax ? before.getValue() : 0;
    }
}
