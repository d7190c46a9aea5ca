package io.ternmq.node.admin.history;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Point;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.traffic.Traffic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the key metrics periodically. Raw samples are retained for an hour. The mean rates and peak backlogs of each
 * five-minute period are retained for a month. Idle series are not stored. Admin threads only.
 */
public final class History {
    /** The interval at which {@link #sample} should be called. */
    public static final long EVERY_MS = 10_000;

    /** Maximum number of non-zero series per day; further series only count in the totals. */
    static final int SERIES_MAX = 8_192;

    private static final long COARSE_MS = 300_000;
    private static final long MONTH_MS = Duration.ofDays(31).toMillis();
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final HistoryDirectory.Span HOUR = new HistoryDirectory.Span(EVERY_MS, 60, HOUR_MS, SERIES_MAX);
    private static final HistoryDirectory.Span MONTH = new HistoryDirectory.Span(COARSE_MS, 288, MONTH_MS, SERIES_MAX);

    /**
     * If lag is tracked for more than this many (group, topic) pairs, the lags are refreshed once a minute instead of
     * with every sample.
     */
    private static final int LAGS_EACH_TIME_MAX = 2_000;

    private static final int ROUNDS_BETWEEN_LAGS = 6;
    private static final double SECOND_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(History.class);

    private final EpochClock clock;
    private final Path directory;
    private Map<SeriesKey, Long> totals = Map.of();
    private final Map<SeriesKey, Double> fiveMinutes = new HashMap<>();
    private @Nullable HistoryDirectory hour;
    private @Nullable HistoryDirectory month;
    private List<Owed> lags = List.of();
    private long lastMs;
    private long coarseFromMs;
    private long round;
    private boolean isFailing;

    /**
     * Selects the series to read.
     *
     * @param topic empty for all topics
     * @param group empty for all groups
     */
    public record Subject(String topic, String group) {}

    /**
     * Opens no files until first use.
     *
     * @param directory created if it does not exist
     */
    public History(EpochClock clock, Path directory) {
        this.clock = clock;
        this.directory = directory;
        this.lastMs = clock.time();
        this.coarseFromMs = lastMs;
    }

    public synchronized void sample(Broker broker, AdminService adminService) {
        if (lags.size() <= LAGS_EACH_TIME_MAX || round % ROUNDS_BETWEEN_LAGS == 0) {
            lags = adminService.backlog().sample();
        }
        round++;
        long nowMs = clock.time();
        Map<SeriesKey, Double> messages = messagesSinceLast(broker);
        if (nowMs > lastMs) {
            store(nowMs, messages, gauges());
        }
        lastMs = nowMs;
    }

    /**
     * Takes a sample from a message queue that reports only rates. The counts since the last sample are estimated from
     * those rates.
     */
    public void sampleRates(AdminAreas queue) {
        Page.Request all = Page.Request.first(Page.LIMIT_MAX);
        MonitorAdmin.Stats stats = queue.monitor().stats();
        Map<SeriesKey, Double> rates = new HashMap<>(Map.of(
                SeriesKey.all(HistoryMetric.SENT),
                stats.sentPerSecond(),
                SeriesKey.all(HistoryMetric.GIVEN),
                stats.givenPerSecond()));
        queue.topics()
                .list(new TopicAdmin.Selection("", false), TopicAdmin.Sort.RATE, all)
                .items()
                .forEach(
                        topic -> rates.put(new SeriesKey(HistoryMetric.SENT, topic.name(), ""), topic.sentPerSecond()));
        Map<SeriesKey, Double> gauges = new HashMap<>();
        for (GroupView group : queue.groups().list("", GroupAdmin.Sort.LAG, all).items()) {
            rates.put(new SeriesKey(HistoryMetric.GIVEN, "", group.name()), group.givenPerSecond());
            group.topics()
                    .forEach(lag ->
                            addLag(gauges, lag.topic(), group.name(), lag.lagMessages(), (double) lag.lagSeconds()));
        }
        rates.values().removeIf(rate -> rate == 0);
        synchronized (this) {
            long nowMs = clock.time();
            rates.replaceAll((key, rate) -> rate * (nowMs - lastMs) / SECOND_MS);
            if (nowMs > lastMs) {
                store(nowMs, rates, gauges);
            }
            lastMs = nowMs;
        }
    }

    /** Returns the non-zero message counts since the last sample. */
    private Map<SeriesKey, Double> messagesSinceLast(Broker broker) {
        Map<SeriesKey, Double> messages = new HashMap<>();
        Map<SeriesKey, Long> before = totals;
        totals = new HashMap<>();
        count(
                before,
                messages,
                SeriesKey.all(HistoryMetric.SENT),
                broker.traffic().sentCount());
        count(
                before,
                messages,
                SeriesKey.all(HistoryMetric.GIVEN),
                broker.traffic().deliveredCount());
        broker.traffic().forEachTotal((direction, topic, group, total, bytes) -> {
            if (direction != Traffic.Direction.HANDED_BACK) {
                boolean isSent = direction == Traffic.Direction.SENT;
                count(
                        before,
                        messages,
                        new SeriesKey(isSent ? HistoryMetric.SENT : HistoryMetric.GIVEN, topic, group),
                        total);
            }
        });
        return messages;
    }

    private void count(Map<SeriesKey, Long> before, Map<SeriesKey, Double> messages, SeriesKey key, long total) {
        totals.put(key, total);
        long delta = total - before.getOrDefault(key, 0L);
        if (delta > 0) {
            messages.put(key, (double) delta);
        }
    }

    /** Returns the current non-zero backlog gauges. */
    private Map<SeriesKey, Double> gauges() {
        Map<SeriesKey, Double> gauges = new HashMap<>();
        lags.forEach(lag -> addLag(gauges, lag.topic(), lag.group(), lag.lag(), lag.ageMs() / SECOND_MS));
        return gauges;
    }

    private static void addLag(
            Map<SeriesKey, Double> gauges, String topic, String group, long messages, double seconds) {
        if (messages > 0) {
            gauges.put(new SeriesKey(HistoryMetric.LAG, topic, group), (double) messages);
            gauges.put(new SeriesKey(HistoryMetric.WAITING, topic, group), seconds);
            gauges.merge(SeriesKey.all(HistoryMetric.LAG), (double) messages, Double::sum);
            gauges.merge(SeriesKey.all(HistoryMetric.WAITING), seconds, Math::max);
        }
    }

    private void store(long nowMs, Map<SeriesKey, Double> messages, Map<SeriesKey, Double> gauges) {
        messages.forEach((key, count) -> fiveMinutes.merge(key, count, Double::sum));
        gauges.forEach((key, level) -> fiveMinutes.merge(key, level, Math::max));
        try {
            append(hour(), nowMs, rates(messages, nowMs - lastMs), gauges);
            if (nowMs / COARSE_MS != coarseFromMs / COARSE_MS) {
                append(month(), coarseFromMs, rates(fiveMinutes, nowMs - coarseFromMs), Map.of());
                fiveMinutes.clear();
                coarseFromMs = nowMs;
            }
            isFailing = false;
        } catch (IOException e) {
            if (!isFailing) {
                LOG.warn(
                        "Failed to write the metrics history to {}, retrying with the next sample: {}",
                        directory,
                        e.toString());
            }
            isFailing = true;
        }
    }

    private static Map<SeriesKey, Double> rates(Map<SeriesKey, Double> values, long elapsedMs) {
        Map<SeriesKey, Double> rates = new HashMap<>();
        values.forEach((key, value) ->
                rates.put(key, key.metric().isRate() ? value * SECOND_MS / Math.max(1, elapsedMs) : value));
        return rates;
    }

    private static void append(
            HistoryDirectory to, long timeMs, Map<SeriesKey, Double> some, Map<SeriesKey, Double> others)
            throws IOException {
        Map<String, Double> row = new HashMap<>();
        for (Map<SeriesKey, Double> values : List.of(some, others)) {
            values.forEach((key, value) -> row.put(key.text(), value));
        }
        to.append(timeMs / to.stepMs() * to.stepMs(), row);
    }

    private HistoryDirectory hour() throws IOException {
        if (hour == null) {
            hour = HistoryDirectory.open(directory.resolve("hour"), HOUR);
        }
        return hour;
    }

    private HistoryDirectory month() throws IOException {
        if (month == null) {
            month = HistoryDirectory.open(directory.resolve("month"), MONTH);
        }
        return month;
    }

    /** Returns the points of the time range, oldest first. There are none for periods when the server was down. */
    public synchronized List<Point> points(HistoryMetric metric, Subject subject, Duration time) {
        List<Point> points = new ArrayList<>();
        long fromMs = clock.time() - Math.min(time.toMillis(), MONTH_MS);
        try {
            HistoryDirectory source = time.toMillis() <= HOUR_MS ? hour() : month();
            source.read(fromMs, name -> matches(SeriesKey.parse(name), metric, subject), (timeMs, values) -> {
                double value = metric == HistoryMetric.WAITING
                        ? values.stream().mapToDouble(Float::doubleValue).max().orElse(0)
                        : values.stream().mapToDouble(Float::doubleValue).sum();
                points.add(new Point(Instant.ofEpochMilli(timeMs), value));
            });
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read the metrics history from " + directory, e);
        }
        return points;
    }

    private static boolean matches(SeriesKey key, HistoryMetric metric, Subject subject) {
        if (key.metric() != metric) {
            return false;
        }
        boolean wantsAll = subject.topic.isEmpty() && subject.group.isEmpty();
        return wantsAll
                ? key.isAll()
                : !key.isAll()
                        && (subject.topic.isEmpty() || subject.topic.equals(key.topic()))
                        && (subject.group.isEmpty() || subject.group.equals(key.group()));
    }
}
