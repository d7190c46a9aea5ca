package io.ternmq.node.admin.local;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Reading;
import io.ternmq.admin.Reading.GroupLag;
import io.ternmq.admin.Reading.Sent;
import io.ternmq.admin.Reading.State;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.node.LocalShard;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import java.io.File;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Samples the metrics that alert rules evaluate. Admin threads only. */
record AlertSampler(LocalShard shard, AdminSettings settings) {
    private static final int PERCENT = 100;

    /** @param metrics the metrics that alert rules use; the result may omit any other metric */
    Reading read(AdminService adminService, Set<AlertMetric> metrics) {
        boolean wantsLags = metrics.contains(AlertMetric.LAG_MESSAGES)
                || metrics.contains(AlertMetric.LAG_SECONDS)
                || metrics.contains(AlertMetric.EXPIRING)
                || metrics.contains(AlertMetric.NO_CONSUMER);
        return new Reading(
                shard.identity().brokerName(),
                wantsLags ? lags(adminService) : Map.of(),
                deadLetters(shard.broker()),
                metrics.contains(AlertMetric.RATE_DROP) ? sent() : Map.of(),
                disk(),
                corruption(),
                metrics.contains(AlertMetric.DEAD_LETTERS) ? recentDeadLetters(adminService) : null);
    }

    /** Returns null if the lag is unknown because the server has stopped. */
    private static @Nullable Map<String, GroupLag> lags(AdminService adminService) {
        try {
            return byGroup(adminService, adminService.backlog().sample());
        } catch (RejectedException unknown) {
            return null;
        }
    }

    /** Returns the total lag of each lagging group. */
    static Map<String, GroupLag> byGroup(AdminService adminService, List<Owed> all) {
        Map<String, GroupLag> lags = new HashMap<>();
        for (Owed lag : all) {
            if (lag.lag() > 0) {
                int members = adminService.members().consumerCount(lag.group());
                lags.merge(
                        lag.group(),
                        new GroupLag(lag.lag(), lag.ageMs(), lag.topic(), members, lag.retentionPercent(), lag.topic()),
                        GroupLag::merge);
            }
        }
        return lags;
    }

    /** Returns null if the log cannot be read, which another rule reports. */
    private @Nullable Map<String, Long> recentDeadLetters(AdminService adminService) {
        Map<String, Long> counts = new HashMap<>();
        try {
            for (Topic topic : shard.broker().catalog().topics()) {
                if (Names.isDeadLetterTopic(topic.name())) {
                    counts.put(
                            Names.groupOf(topic.name()),
                            adminService.topics().countNewer(topic, Reading.DEAD_LETTER_WINDOW_MS));
                }
            }
            return counts;
        } catch (RejectedException | UncheckedIOException unknown) {
            return null;
        }
    }

    private static Map<String, Long> deadLetters(Broker broker) {
        Shard log = broker.shard();
        Map<String, Long> counts = new HashMap<>();
        for (Topic topic : log.catalog().topics()) {
            if (Names.isDeadLetterTopic(topic.name())) {
                counts.put(
                        topic.name().substring(Names.DEAD_LETTER_PREFIX.length()),
                        IntStream.of(topic.queueNos())
                                .mapToLong(log.queues()::maxOffset)
                                .sum());
            }
        }
        return counts;
    }

    private Map<String, Sent> sent() {
        Broker broker = shard.broker();
        Set<String> topics = new HashSet<>();
        broker.traffic().forEachTotal((direction, topic, group, messages, bytes) -> {
            if (direction == Traffic.Direction.SENT) {
                topics.add(topic);
            }
        });
        Map<String, Sent> sent = new HashMap<>();
        for (String topic : topics) {
            Meter.Windows throughput = broker.traffic().stats(Traffic.Direction.SENT, topic, "");
            sent.put(
                    topic,
                    new Sent(
                            throughput.minute().messages(),
                            throughput.hour().messages(),
                            throughput.day().messages()));
        }
        return sent;
    }

    private State disk() {
        Path dataDirectory = settings.shardDirectory().apply(shard.number());
        File disk = dataDirectory.toFile(); // a FileStore would parse the table of mounts each time
        long total = disk.getTotalSpace();
        if (total == 0) {
            return new State(Long.MAX_VALUE, "the data disk cannot be checked: " + dataDirectory);
        }
        long free = disk.getUsableSpace();
        long used = PERCENT - (long) ((double) free * PERCENT / total);
        return new State(used, "the data disk is " + used + " % full: " + free / (1024 * 1024) + " MiB free");
    }

    /** Expresses the log's problems as the number that a damage rule compares with its threshold. */
    private State corruption() {
        return new ShardConditions(shard, settings)
                .ofLog().stream()
                        .findFirst()
                        .map(worst -> new State(
                                ProblemKind.CORRUPTION.matches(worst)
                                        ? shard.broker().stats().corruptionCount()
                                        : Long.MAX_VALUE,
                                worst.text()))
                        .orElse(new State(0, ""));
    }
}
