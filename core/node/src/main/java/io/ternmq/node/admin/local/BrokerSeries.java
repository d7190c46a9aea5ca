package io.ternmq.node.admin.local;

import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.common.FairKeySeries;
import io.ternmq.admin.common.MetricFamilies;
import io.ternmq.admin.common.QueueSeries;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.ServerStats;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.Follower;
import io.ternmq.broker.core.Replicas;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.traffic.Latencies;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.ShardSpace;
import io.ternmq.shard.ShardStats;
import io.ternmq.shard.SiteFence;
import io.ternmq.shard.catalog.Catalog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Converts broker state to metric series with RocketMQ's names and labels. Admin threads only. */
record BrokerSeries(Broker broker) {
    private static final String REST = QueueSeries.REST;

    private static final String WRITABLE = "ternmq_writable";
    private static final String WRITABLE_HELP = "1 while messages can be written";
    private static final long[] NONE = {0, 0};

    /** Younger transactions get no series, because some producers use a new id for each. */
    private static final long TRANSACTION_AGE_MS_MIN = 60_000;

    private static final int TRANSACTION_SERIES_MAX = 100;
    private static final int TOPIC_SIZE_SERIES_MAX = 1_000;

    List<MetricsSnapshot.Family> read(AdminService adminService) {
        MetricFamilies metrics = new MetricFamilies();
        traffic(metrics);
        histogram(
                metrics,
                "ternmq_send_latency_seconds",
                "Latency of send requests until their messages were stored",
                broker.traffic().sendLatencies());
        histogram(
                metrics,
                "ternmq_delivery_latency_seconds",
                "Age of the oldest message in a response when it was delivered to a consumer",
                broker.traffic().deliveryLatencies());
        QueueSeries.lags(metrics, adminService.backlog().recent().lags(), Names::isSystemTopic);
        FairKeySeries.add(
                metrics,
                adminService.groups(),
                adminService.offsets(),
                adminService.backlog().recent()::ofGroup);
        QueueSeries.beginExpired(metrics);
        broker.shard()
                .expired()
                .forEach((pair, count) -> QueueSeries.expired(metrics, pair.group(), pair.topic(), count));
        QueueSeries.discarded(metrics, broker.shard().discards().snapshot());
        clients(metrics);
        waiting(metrics, adminService.serverStats().waiting());
        transactions(metrics, adminService.serverStats());
        storage(metrics, adminService.serverStats().stats());
        cache(metrics);
        topicSizes(metrics, adminService.topics().queueBytes(topic -> true));
        replicas(metrics, broker.replicas());
        followerReads(metrics, broker.followerReads().servedCounts());
        return metrics.list();
    }

    /** Returns what is known of a shard whose thread does not respond. */
    static List<MetricsSnapshot.Family> ofUnwritable() {
        MetricFamilies metrics = new MetricFamilies();
        metrics.gauge(WRITABLE, WRITABLE_HELP).value(0);
        return metrics.list();
    }

    private static void histogram(MetricFamilies metrics, String name, String help, Latencies latencies) {
        metrics.histogram(name, help, Latencies.boundsMs(), latencies.counts(), latencies.sumMs());
    }

    private static void followerReads(MetricFamilies metrics, Map<String, Long> servedCounts) {
        if (!servedCounts.isEmpty()) {
            metrics.counter(
                    "ternmq_follower_read_messages", "Messages that a follower read from its log for consumers");
            servedCounts.forEach((node, count) -> metrics.value(count, "follower", node));
        }
    }

    private static void replicas(MetricFamilies metrics, Replicas replicas) {
        if (replicas.leader().isEmpty()) {
            return;
        }
        metrics.gauge("ternmq_cluster_leader", "1 for the cluster's leader").value(1, "leader", replicas.leader());
        metrics.gauge("ternmq_cluster_term", "The Raft term, which increases with each leader change")
                .value(replicas.term());
        List<Follower> followers = replicas.followers();
        metrics.gauge("ternmq_follower_behind_batches", "Follower lag in Raft log entries");
        followers.forEach(follower -> metrics.value(follower.behind(), "follower", follower.address()));
        metrics.gauge(
                "ternmq_follower_behind_milliseconds", "Age of the oldest Raft log entry that a follower is missing");
        followers.forEach(follower -> metrics.value(follower.behindMs(), "follower", follower.address()));
        metrics.gauge("ternmq_follower_silent_milliseconds", "Time since the last contact with a follower");
        followers.forEach(follower -> metrics.value(follower.silentMs(), "follower", follower.address()));
    }

    /**
     * Traffic in one direction.
     *
     * @param labels formatted by {@link MetricsSnapshot#labels}
     */
    private record Throughput(String labels, long messages, long bytes) {}

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private void traffic(MetricFamilies metrics) {
        Traffic traffic = broker.traffic();
        List<Throughput> in = new ArrayList<>();
        List<Throughput> out = new ArrayList<>();
        List<Throughput> nacked = new ArrayList<>();
        long[] rest = {traffic.sentCount(), traffic.sentBytes(), traffic.deliveredCount(), traffic.deliveredBytes()};
        Map<String, long[]> special = new HashMap<>();
        traffic.forEachKind((topic, kind, messages, bytes) -> {
            in.add(in(topic, kind.name().toLowerCase(Locale.ROOT), messages, bytes));
            long[] sum = special.computeIfAbsent(topic, missing -> new long[2]);
            sum[0] += messages;
            sum[1] += bytes;
        });
        traffic.forEachTotal((direction, topic, group, messages, bytes) -> {
            switch (direction) {
                case SENT -> {
                    long[] others = special.getOrDefault(topic, NONE);
                    if (messages > others[0] || others == NONE) {
                        in.add(in(topic, "normal", messages - others[0], Math.max(0, bytes - others[1])));
                    }
                    rest[0] -= messages;
                    rest[1] -= bytes;
                }
                case GIVEN -> {
                    out.add(out(topic, group, messages, bytes));
                    rest[2] -= messages;
                    rest[3] -= bytes;
                }
                case HANDED_BACK ->
                    nacked.add(new Throughput(
                            MetricsSnapshot.labels("topic", topic, "consumer_group", group), messages, bytes));
            }
        });
        if (rest[0] > 0) {
            in.add(in(REST, "normal", rest[0], Math.max(0, rest[1])));
        }
        if (rest[2] > 0) {
            out.add(out(REST, REST, rest[2], Math.max(0, rest[3])));
        }
        metrics.counter("rocketmq_messages_in", "Messages sent by producers");
        in.forEach(throughput -> metrics.value(throughput.messages, throughput.labels));
        metrics.counter("rocketmq_throughput_in", "Bytes sent by producers");
        in.forEach(throughput -> metrics.value(throughput.bytes, throughput.labels));
        metrics.counter("rocketmq_messages_out", "Messages delivered to consumers");
        out.forEach(throughput -> metrics.value(throughput.messages, throughput.labels));
        metrics.counter("rocketmq_throughput_out", "Bytes delivered to consumers");
        out.forEach(throughput -> metrics.value(throughput.bytes, throughput.labels));
        metrics.counter("ternmq_messages_handed_back", "Messages that consumers sent back (nacked)");
        nacked.forEach(throughput -> metrics.value(throughput.messages, throughput.labels));
    }

    private static Throughput in(String topic, String type, long messages, long bytes) {
        return new Throughput(
                MetricsSnapshot.labels("topic", topic, "message_type", type, "is_system", isSystem(topic)),
                messages,
                bytes);
    }

    private static Throughput out(String topic, String group, long messages, long bytes) {
        return new Throughput(
                MetricsSnapshot.labels(
                        "topic",
                        topic,
                        "consumer_group",
                        group,
                        "is_system",
                        isSystem(topic),
                        "is_retry",
                        isRetry(topic)),
                messages,
                bytes);
    }

    private void clients(MetricFamilies metrics) {
        Map<List<String>, Integer> producers = new HashMap<>();
        broker.membership()
                .producerGroups()
                .values()
                .forEach(members -> members.forEach(member -> producers.merge(client(member), 1, Integer::sum)));
        metrics.gauge("rocketmq_producer_connections", "Connected producers");
        producers.forEach((client, count) -> metrics.value(
                count, "language", client.get(0), "version", client.get(1), "protocol_type", client.get(2)));
        metrics.gauge("rocketmq_consumer_connections", "Connected consumers");
        for (ConsumerGroupView group : broker.membership().consumerGroups()) {
            Map<List<String>, Integer> consumers = new HashMap<>();
            group.members().forEach(member -> consumers.merge(client(member), 1, Integer::sum));
            String mode = group.kind().fetch().name().toLowerCase(Locale.ROOT);
            consumers.forEach((client, count) -> metrics.value(
                    count,
                    "consumer_group",
                    group.name(),
                    "language",
                    client.get(0),
                    "version",
                    client.get(1),
                    "protocol_type",
                    client.get(2),
                    "consume_mode",
                    mode));
        }
        pollers(metrics);
    }

    private void pollers(MetricFamilies metrics) {
        Map<List<String>, Integer> counts = new HashMap<>();
        broker.membership()
                .pollers()
                .all()
                .forEach(active -> counts.merge(
                        List.of(active.poller().group(), active.poller().protocol()), 1, Integer::sum));
        counts.forEach((labels, count) -> metrics.value(
                count,
                "consumer_group",
                labels.get(0),
                "language",
                labels.get(1),
                "version",
                "0",
                "protocol_type",
                labels.get(1),
                "consume_mode",
                "lease"));
    }

    private static List<String> client(Member member) {
        return List.of(
                member.language().toLowerCase(Locale.ROOT),
                Integer.toString(member.version()),
                member.connection().protocol());
    }

    private void waiting(MetricFamilies metrics, ServerStats.Waiting waiting) {
        QueueSeries.waiting(metrics, waiting.timed(), waiting.undecided(), waiting.deadLetters(), waiting.buried());
        Catalog catalog = broker.catalog();
        QueueSeries.catalog(
                metrics,
                catalog.topics().stream()
                        .filter(topic -> !Names.isSystemTopic(topic.name())
                                && !topic.name().startsWith(Names.MQTT_GROUP))
                        .count(),
                catalog.groups().size());
    }

    private void transactions(MetricFamilies metrics, ServerStats stats) {
        metrics.gauge("ternmq_kafka_open_transactions", "Open transactions of Kafka's producers")
                .value(stats.openTransactionCount());
        metrics.gauge(
                "ternmq_kafka_transaction_age_seconds",
                "Age of a transaction that holds back a partition, from one minute on");
        long nowMs = broker.clock().time();
        for (var held : stats.blockedPartitions(nowMs - TRANSACTION_AGE_MS_MIN, TRANSACTION_SERIES_MAX)) {
            if (held.number() != null) {
                metrics.value(
                        (nowMs - held.transaction().startMs()) / 1_000,
                        "topic",
                        held.topic(),
                        "partition",
                        held.number().toString(),
                        "transactional_id",
                        held.transaction().transactionalId(),
                        "producer_id",
                        Long.toString(held.transaction().producerId()));
            }
        }
    }

    private void storage(MetricFamilies metrics, ShardStats stats) {
        ShardSpace space = broker.space();
        metrics.gauge("rocketmq_storage_size_bytes", "Size of the log")
                .value(stats.logBytes(), "storage_type", "local", "storage_medium", "disk");
        metrics.counter("ternmq_log_damages", "Corrupt or unreadable ranges found in the log")
                .value(stats.corruptionCount());
        metrics.gauge("ternmq_waiting_consumers", "Consumer long polls waiting for a message")
                .value(stats.waitingConsumers());
        metrics.gauge("ternmq_waiting_commands", "Commands queued for the shard")
                .value(stats.mailboxCount());
        metrics.gauge(WRITABLE, WRITABLE_HELP)
                .value(
                        stats.stoppedReason() == null
                                        && broker.readOnlyReason() == null
                                        && !broker.catalog().table().contains(SiteFence.KEY)
                                        && !space.isFull()
                                ? 1
                                : 0);
        metrics.gauge("ternmq_disk_reserved_bytes", "Free disk space below which sends are rejected")
                .value(space.reservedBytes());
        metrics.gauge("ternmq_log_reclaimable_bytes", "Estimated disk space that deleted messages still take")
                .value(space.reclaimableBytes());
        metrics.gauge("ternmq_log_grace_bytes", "Size of the freed segments that are kept for backups")
                .value(space.graceBytes());
        metrics.gauge("ternmq_index_bytes", "Size of the indexes and checkpoints")
                .value(broker.shard().indexBytes());
    }

    private void cache(MetricFamilies metrics) {
        var stats = broker.shard().cacheStats();
        metrics.counter("ternmq_log_cache_hits", "Reads of records that the log's cache has served")
                .value(stats.hitCount());
        metrics.counter("ternmq_log_cache_misses", "Reads of records that needed a file")
                .value(stats.missCount());
        metrics.gauge("ternmq_log_cache_bytes", "Size of the log's cache").value(stats.sizeBytes());
    }

    private static void topicSizes(MetricFamilies metrics, Map<String, List<Long>> queueBytes) {
        metrics.gauge("ternmq_topic_size_bytes", "Estimated size of a topic's retained messages");
        queueBytes.entrySet().stream()
                .map(topic -> Map.entry(
                        topic.getKey(),
                        topic.getValue().stream().mapToLong(Long::longValue).sum()))
                .filter(topic -> topic.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(TOPIC_SIZE_SERIES_MAX)
                .forEach(topic -> metrics.value(
                        topic.getValue(), "topic", topic.getKey(), "is_system", isSystem(topic.getKey())));
    }

    private static String isSystem(String topic) {
        return Boolean.toString(Names.isSystemTopic(topic));
    }

    private static String isRetry(String topic) {
        return Boolean.toString(Names.isRetryTopic(topic));
    }
}
