package io.ternmq.node.admin.merge;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Reading;
import io.ternmq.admin.StorageUse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * The health and metrics of all shards. A reported problem is prefixed with the names of the affected shards, unless
 * it affects all shards.
 */
record AllMonitors(ShardCalls calls) implements MonitorAdmin {
    private static final String UNREACHABLE = "it has no leader, or its leader is unreachable";

    /** A gap of more than this many sampling steps means that the shard was down. */
    private static final int GAP_STEPS_MAX = 6;

    @Override
    public Health health() {
        List<ShardCalls.Part<Health>> parts =
                calls.each(admin -> admin.monitor().health());
        if (parts.stream().allMatch(ShardCalls.Part::isUnreachable)) {
            return new Health(Status.DOWN, List.of(NO_LEADER));
        }
        Map<String, List<String>> brokers = new LinkedHashMap<>();
        calls.successful(parts).forEach(part -> part.value().reasons().forEach(reason -> add(brokers, reason, part)));
        parts.stream().filter(ShardCalls.Part::isUnreachable).forEach(part -> add(brokers, UNREACHABLE, part));
        List<String> reasons = new ArrayList<>();
        brokers.forEach((reason, names) -> reasons.add(prefixed(names, reason)));
        return new Health(reasons.isEmpty() ? Status.UP : Status.DEGRADED, reasons);
    }

    @Override
    public List<Attention> attention() {
        List<ShardCalls.Part<List<Attention>>> parts =
                calls.each(admin -> admin.monitor().attention());
        Map<String, Attention> ofGroups = new LinkedHashMap<>();
        Map<Attention, List<String>> ofServers = new LinkedHashMap<>();
        for (var part : calls.successful(parts)) {
            for (Attention issue : part.value()) {
                if (issue.kind() == Kind.SERVER) {
                    add(ofServers, issue, part);
                } else {
                    ofGroups.merge(issue.kind() + " " + issue.group(), issue, Attention::merge);
                }
            }
        }
        parts.stream()
                .filter(ShardCalls.Part::isUnreachable)
                .forEach(part -> add(ofServers, Attention.ofServer(Severity.BAD, UNREACHABLE), part));
        List<Attention> all = new ArrayList<>(ofGroups.values());
        ofServers.forEach((issue, names) ->
                all.add(Attention.ofServer(issue.severity(), prefixed(names, String.valueOf(issue.detail())))));
        return all.stream()
                .sorted(Attention.MOST_SEVERE_FIRST)
                .limit(ISSUES_MAX)
                .toList();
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
        return calls.items(admin -> admin.monitor().metrics()).toList();
    }

    @Override
    public Reading reading(Set<AlertMetric> metrics) {
        return calls.metadata().monitor().reading(metrics);
    }

    private static <K> void add(Map<K, List<String>> brokers, K problem, ShardCalls.Part<?> part) {
        brokers.computeIfAbsent(problem, absent -> new ArrayList<>())
                .add(part.shard().brokerName());
    }

    private String prefixed(List<String> brokers, String problem) {
        return brokers.size() == calls.shards().size() ? problem : String.join(", ", brokers) + ": " + problem;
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
