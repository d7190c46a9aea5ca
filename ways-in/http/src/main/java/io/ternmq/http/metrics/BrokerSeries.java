package io.ternmq.http.metrics;

import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.Follower;
import io.ternmq.broker.access.Replicas;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.manage.Backlog;
import io.ternmq.broker.manage.Condition;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.traffic.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/** Turns what the broker knows into series with RocketMQ's names and labels. Management threads only. */
final class BrokerSeries {
    /** More groups and topics are not told apart; the rest is summed up under the name {@value #REST}. */
    static final int PAIRS_MAX = 10_000;

    static final String REST = "_rest";

    private static final long[] NONE = {0, 0};

    private final Broker broker;

    BrokerSeries(Broker broker) {
        this.broker = broker;
    }

    void writeTo(MetricText text, Desk desk) {
        traffic(text);
        text.histogram(
                "ternmq_send_latency_seconds",
                "How long requests that send took, until their messages were stored",
                broker.traffic().sendLatencies());
        text.histogram(
                "ternmq_delivery_latency_seconds",
                "How long the oldest message of an answer had been stored when a consumer was given it",
                broker.traffic().deliveryLatencies());
        lags(text, desk.backlog().recent().lags());
        clients(text);
        waiting(text, desk.condition().waiting());
        storage(text, desk.condition().figures());
        replicas(text, broker.replicas());
    }

    private static void replicas(MetricText text, Replicas replicas) {
        if (replicas.leader().isEmpty()) {
            return;
        }
        text.gauge("ternmq_cluster_leader", "1 for the node that leads the cluster")
                .value(1, "leader", replicas.leader());
        text.gauge("ternmq_cluster_term", "Grows with each change of leader").value(replicas.term());
        List<Follower> followers = replicas.followers();
        text.gauge("ternmq_follower_behind_batches", "Batches that another node of the cluster lacks");
        followers.forEach(follower -> text.value(follower.behind(), "follower", follower.address()));
        text.gauge(
                "ternmq_follower_behind_milliseconds",
                "How long another node of the cluster has lacked the oldest of its missing batches");
        followers.forEach(follower -> text.value(follower.behindMs(), "follower", follower.address()));
        text.gauge("ternmq_follower_silent_milliseconds", "How long ago another node of the cluster was heard of");
        followers.forEach(follower -> text.value(follower.silentMs(), "follower", follower.address()));
    }

    /**
     * What went through the broker in one direction.
     *
     * @param labels as {@link MetricText#labels} makes them
     */
    private record Flow(String labels, long messages, long bytes) {}

    private void traffic(MetricText text) {
        Traffic traffic = broker.traffic();
        List<Flow> in = new ArrayList<>();
        List<Flow> out = new ArrayList<>();
        List<Flow> back = new ArrayList<>();
        long[] rest = {traffic.sentCount(), traffic.sentBytes(), traffic.givenCount(), traffic.givenBytes()};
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
                    back.add(new Flow(MetricText.labels("topic", topic, "consumer_group", group), messages, bytes));
            }
        });
        if (rest[0] > 0) {
            in.add(in(REST, "normal", rest[0], Math.max(0, rest[1])));
        }
        if (rest[2] > 0) {
            out.add(out(REST, REST, rest[2], Math.max(0, rest[3])));
        }
        text.counter("rocketmq_messages_in", "Messages that were sent");
        in.forEach(flow -> text.value(flow.messages, flow.labels));
        text.counter("rocketmq_throughput_in", "Bytes of the messages that were sent");
        in.forEach(flow -> text.value(flow.bytes, flow.labels));
        text.counter("rocketmq_messages_out", "Messages that consumers were given");
        out.forEach(flow -> text.value(flow.messages, flow.labels));
        text.counter("rocketmq_throughput_out", "Bytes of the messages that consumers were given");
        out.forEach(flow -> text.value(flow.bytes, flow.labels));
        text.counter("ternmq_messages_handed_back", "Messages that consumers could not handle and gave back");
        back.forEach(flow -> text.value(flow.messages, flow.labels));
    }

    private static Flow in(String topic, String type, long messages, long bytes) {
        return new Flow(
                MetricText.labels("topic", topic, "message_type", type, "is_system", isSystem(topic)), messages, bytes);
    }

    private static Flow out(String topic, String group, long messages, long bytes) {
        return new Flow(
                MetricText.labels(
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

    private static void lags(MetricText text, List<Backlog.Lag> lags) {
        List<Backlog.Lag> shown = lags;
        if (lags.size() > PAIRS_MAX) {
            List<Backlog.Lag> sorted = lags.stream()
                    .sorted(Comparator.comparingLong(Backlog.Lag::messages).reversed())
                    .toList();
            shown = new ArrayList<>(sorted.subList(0, PAIRS_MAX));
            shown.add(sum(sorted.subList(PAIRS_MAX, sorted.size())));
        }
        List<String> labels = shown.stream().map(BrokerSeries::labels).toList(); // each is in five metrics
        text.gauge("rocketmq_consumer_lag_messages", "Messages that a group has not done");
        each(text, shown, labels, Backlog.Lag::messages);
        text.gauge("rocketmq_consumer_ready_messages", "Messages that wait to be given to a group");
        each(text, shown, labels, Backlog.Lag::ready);
        text.gauge(
                "rocketmq_consumer_inflight_messages", "Messages that members of a group have and did not acknowledge");
        each(text, shown, labels, Backlog.Lag::inFlight);
        text.gauge(
                "rocketmq_consumer_lag_latency_milliseconds",
                "How long the oldest message has been there that a group has not done");
        each(text, shown, labels, Backlog.Lag::waitingMs);
        text.gauge(
                "rocketmq_consumer_queueing_latency_milliseconds",
                "How long the oldest message has been there that waits to be given to a group");
        each(text, shown, labels, lag -> lag.ready() == 0 ? 0 : lag.waitingMs());
        text.gauge(
                "ternmq_consumer_lag_summed_up",
                "Groups and topics whose lag is not told apart but summed up as " + REST);
        text.value(Math.max(0, lags.size() - PAIRS_MAX));
    }

    private static void each(
            MetricText text, List<Backlog.Lag> lags, List<String> labels, ToLongFunction<Backlog.Lag> figure) {
        for (int i = 0; i < labels.size(); i++) {
            text.value(figure.applyAsLong(lags.get(i)), labels.get(i));
        }
    }

    private static String labels(Backlog.Lag lag) {
        return MetricText.labels(
                "consumer_group",
                lag.group(),
                "topic",
                lag.topic(),
                "is_retry",
                Boolean.toString(lag.isRetry()),
                "is_system",
                isSystem(lag.topic()));
    }

    private static Backlog.Lag sum(List<Backlog.Lag> rest) {
        return new Backlog.Lag(
                REST,
                REST,
                rest.stream().mapToLong(Backlog.Lag::ready).sum(),
                rest.stream().mapToLong(Backlog.Lag::inFlight).sum(),
                rest.stream().mapToLong(Backlog.Lag::waitingMs).max().orElse(0));
    }

    private void clients(MetricText text) {
        Map<List<String>, Integer> producers = new HashMap<>();
        broker.membership()
                .producerGroups()
                .values()
                .forEach(members -> members.forEach(member -> producers.merge(client(member), 1, Integer::sum)));
        text.gauge("rocketmq_producer_connections", "Producers that are connected");
        producers.forEach((client, count) ->
                text.value(count, "language", client.get(0), "version", client.get(1), "protocol_type", client.get(2)));
        text.gauge("rocketmq_consumer_connections", "Consumers that are connected");
        for (ConsumerGroupView group : broker.membership().consumerGroups()) {
            Map<List<String>, Integer> consumers = new HashMap<>();
            group.members().forEach(member -> consumers.merge(client(member), 1, Integer::sum));
            String mode = group.kind().fetch().name().toLowerCase(Locale.ROOT);
            consumers.forEach((client, count) -> text.value(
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
        pollers(text);
    }

    private void pollers(MetricText text) {
        Map<List<String>, Integer> counts = new HashMap<>();
        broker.membership()
                .pollers()
                .all()
                .forEach(active -> counts.merge(
                        List.of(active.poller().group(), active.poller().protocol()), 1, Integer::sum));
        counts.forEach((labels, count) -> text.value(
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

    private void waiting(MetricText text, Condition.Waiting waiting) {
        text.gauge("rocketmq_timing_messages", "Timed messages that are not due yet");
        waiting.timed().forEach((topic, count) -> text.value(count, "topic", topic));
        text.gauge("rocketmq_half_messages", "Transactional messages that nobody has decided on")
                .value(waiting.undecided());
        text.gauge("ternmq_dead_letters", "Dead letters that are kept");
        waiting.deadLetters().forEach((group, count) -> text.value(count, "consumer_group", group));
        text.counter("rocketmq_send_to_dlq_messages", "Messages that became dead letters");
        waiting.buried().forEach((group, count) -> text.value(count, "consumer_group", group));
        Catalog catalog = broker.catalog();
        text.gauge("rocketmq_topic_number", "Topics of applications")
                .value(catalog.topics().stream()
                        .filter(topic -> !Names.isSystemTopic(topic.name())
                                && !topic.name().startsWith(SettingKey.MQTT))
                        .count());
        text.gauge("rocketmq_consumer_group_number", "Consumer groups")
                .value(catalog.groups().size());
    }

    private static void storage(MetricText text, ShardFigures figures) {
        text.gauge("rocketmq_storage_size_bytes", "Size of the log")
                .value(
                        figures.committedPosition() - figures.startPosition(),
                        "storage_type",
                        "local",
                        "storage_medium",
                        "disk");
        text.counter("ternmq_log_damages", "Places of the log that were found damaged or unreadable")
                .value(figures.damageCount());
        text.gauge("ternmq_waiting_consumers", "Requests of consumers that wait for a message")
                .value(figures.waitingConsumers());
        text.gauge("ternmq_waiting_commands", "Commands that wait for the shard")
                .value(figures.mailboxCount());
        text.gauge("ternmq_writable", "1 while messages can be written").value(figures.stoppedReason() == null ? 1 : 0);
    }

    private static String isSystem(String topic) {
        return Boolean.toString(Names.isSystemTopic(topic));
    }

    private static String isRetry(String topic) {
        return Boolean.toString(Names.isRetryTopic(topic));
    }
}
