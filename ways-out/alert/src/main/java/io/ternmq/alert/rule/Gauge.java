package io.ternmq.alert.rule;

import io.ternmq.alert.rule.Reading.GroupLag;
import io.ternmq.alert.rule.Reading.Sent;
import io.ternmq.alert.rule.Reading.State;
import io.ternmq.broker.Shard;
import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.Backlog;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Traffic;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Samples the metrics that rules evaluate. Admin threads only. */
public final class Gauge {
    private static final int PERCENT = 100;

    private final String shard;
    private final Broker broker;
    private final Path folder;

    /**
     * @param shard the broker name
     * @param folder the data directory, whose disk is monitored
     */
    public Gauge(String shard, Broker broker, Path folder) {
        this.shard = shard;
        this.broker = broker;
        this.folder = folder;
    }

    /**
     * Takes a sample.
     *
     * @param wanted the metrics that rules use; others may be omitted
     */
    public Reading read(Desk desk, Set<Watch> wanted) {
        boolean wantsLags = wanted.contains(Watch.LAG_MESSAGES)
                || wanted.contains(Watch.LAG_SECONDS)
                || wanted.contains(Watch.NO_CONSUMER);
        return new Reading(
                shard,
                wantsLags ? lags(desk) : Map.of(),
                deadLetters(),
                wanted.contains(Watch.RATE_DROP) ? sent() : Map.of(),
                disk(),
                damage());
    }

    /** Returns null if the lag is unknown because the server has stopped. */
    private static @Nullable Map<String, GroupLag> lags(Desk desk) {
        Map<String, GroupLag> lags = new HashMap<>();
        List<Backlog.Lag> all;
        try {
            all = desk.backlog().lags();
        } catch (RefusedException unknown) {
            return null;
        }
        for (Backlog.Lag lag : all) {
            if (!lag.isRetry() && lag.messages() > 0) {
                int members = desk.clients().consumerCount(lag.group());
                lags.merge(
                        lag.group(),
                        new GroupLag(lag.messages(), lag.waitingMs(), lag.topic(), members),
                        GroupLag::and);
            }
        }
        return lags;
    }

    private Map<String, Long> deadLetters() {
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
        Set<String> topics = new HashSet<>();
        broker.traffic().forEachTotal((direction, topic, group, messages, bytes) -> {
            if (direction == Traffic.Direction.SENT) {
                topics.add(topic);
            }
        });
        Map<String, Sent> sent = new HashMap<>();
        for (String topic : topics) {
            Meter.Figures flow = broker.traffic().figures(Traffic.Direction.SENT, topic, "");
            sent.put(
                    topic,
                    new Sent(
                            flow.minute().messages(),
                            flow.hour().messages(),
                            flow.day().messages()));
        }
        return sent;
    }

    private State disk() {
        try {
            FileStore disk = Files.getFileStore(folder);
            long total = Math.max(1, disk.getTotalSpace());
            long free = disk.getUsableSpace();
            long used = PERCENT - (long) ((double) free * PERCENT / total);
            return new State(
                    used, "the data disk is " + used + " % full: " + free / (1024 * 1024) + " MiB free");
        } catch (IOException unreadable) {
            return new State(Long.MAX_VALUE, "the data disk cannot be checked: " + unreadable.getMessage());
        }
    }

    private State damage() {
        ShardFigures figures = broker.shard().figures();
        String readOnly = broker.shard().readOnlyReason();
        if (figures.stoppedReason() != null) {
            return new State(Long.MAX_VALUE, "the server has stopped: " + figures.stoppedReason());
        }
        if (readOnly != null) {
            return new State(Long.MAX_VALUE, "the log is read-only: " + readOnly);
        }
        long count = figures.damageCount();
        return new State(count, count + " ranges of the log are corrupt or unreadable; see the server log for their positions");
    }
}
