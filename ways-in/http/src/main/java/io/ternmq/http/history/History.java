package io.ternmq.http.history;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.manage.Backlog;
import io.ternmq.broker.manage.Desk;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the key metrics periodically. Raw samples are retained for an hour; five-minute mean rates and peak backlogs
 * for a month. Idle series are not stored. Admin threads only.
 */
public final class History {
    /** The interval at which {@link #look} should be called. */
    public static final long EVERY_MS = 10_000;

    /** Maximum number of non-zero series per day; further series only count in the totals. */
    static final int SERIES_MAX = 8_192;

    private static final long COARSE_MS = 300_000;
    private static final long MONTH_MS = Duration.ofDays(31).toMillis();
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final HistoryFolder.Span HOUR = new HistoryFolder.Span(EVERY_MS, 60, HOUR_MS, SERIES_MAX);
    private static final HistoryFolder.Span MONTH = new HistoryFolder.Span(COARSE_MS, 288, MONTH_MS, SERIES_MAX);

    /** With more backlogs than this, they are sampled once a minute instead of every round. */
    private static final int LAGS_EACH_TIME_MAX = 2_000;

    private static final int ROUNDS_BETWEEN_LAGS = 6;
    private static final double SECOND_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(History.class);

    private final Broker broker;
    private final Path folder;
    private Map<SeriesKey, Long> totals = Map.of();
    private final Map<SeriesKey, Double> fiveMinutes = new HashMap<>();
    private @Nullable HistoryFolder hour;
    private @Nullable HistoryFolder month;
    private List<Backlog.Lag> lags = List.of();
    private long lastMs;
    private long coarseFromMs;
    private long round;
    private boolean isBroken;

    public record Point(Instant time, double value) {}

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
     * @param folder created if it does not exist
     */
    public History(Broker broker, Path folder) {
        this.broker = broker;
        this.folder = folder;
        this.lastMs = broker.timeMs();
        this.coarseFromMs = lastMs;
    }

    /** Takes a sample and stores it. */
    public synchronized void look(Desk desk) {
        if (lags.size() <= LAGS_EACH_TIME_MAX || round % ROUNDS_BETWEEN_LAGS == 0) {
            lags = desk.backlog().recent().lags();
        }
        round++;
        long nowMs = broker.timeMs();
        Map<SeriesKey, Double> messages = messagesSinceLast();
        if (nowMs > lastMs) {
            keep(nowMs, messages, levels());
        }
        lastMs = nowMs;
    }

    /** Returns the non-zero message counts since the last sample. */
    private Map<SeriesKey, Double> messagesSinceLast() {
        Map<SeriesKey, Double> messages = new HashMap<>();
        Map<SeriesKey, Long> before = totals;
        totals = new HashMap<>();
        count(before, messages, SeriesKey.all(Figure.SENT), broker.traffic().sentCount());
        count(before, messages, SeriesKey.all(Figure.GIVEN), broker.traffic().givenCount());
        broker.traffic().forEachTotal((direction, topic, group, total, bytes) -> {
            if (direction != Traffic.Direction.HANDED_BACK) {
                boolean isSent = direction == Traffic.Direction.SENT;
                count(before, messages, new SeriesKey(isSent ? Figure.SENT : Figure.GIVEN, topic, group), total);
            }
        });
        return messages;
    }

    private void count(Map<SeriesKey, Long> before, Map<SeriesKey, Double> messages, SeriesKey key, long total) {
        totals.put(key, total);
        long came = total - before.getOrDefault(key, 0L);
        if (came > 0) {
            messages.put(key, (double) came);
        }
    }

    /** Returns the current non-zero backlog gauges. */
    private Map<SeriesKey, Double> levels() {
        Map<SeriesKey, Double> levels = new HashMap<>();
        for (Backlog.Lag lag : lags) {
            if (lag.messages() > 0) {
                double seconds = lag.waitingMs() / SECOND_MS;
                levels.put(new SeriesKey(Figure.LAG, lag.topic(), lag.group()), (double) lag.messages());
                levels.put(new SeriesKey(Figure.WAITING, lag.topic(), lag.group()), seconds);
                levels.merge(SeriesKey.all(Figure.LAG), (double) lag.messages(), Double::sum);
                levels.merge(SeriesKey.all(Figure.WAITING), seconds, Math::max);
            }
        }
        return levels;
    }

    private void keep(long nowMs, Map<SeriesKey, Double> messages, Map<SeriesKey, Double> levels) {
        messages.forEach((key, count) -> fiveMinutes.merge(key, count, Double::sum));
        levels.forEach((key, level) -> fiveMinutes.merge(key, level, Math::max));
        try {
            append(hour(), nowMs, rates(messages, nowMs - lastMs), levels);
            if (nowMs / COARSE_MS != coarseFromMs / COARSE_MS) {
                append(month(), coarseFromMs, rates(fiveMinutes, nowMs - coarseFromMs), Map.of());
                fiveMinutes.clear();
                coarseFromMs = nowMs;
            }
            isBroken = false;
        } catch (IOException e) {
            if (!isBroken) {
                LOG.warn("Failed to write the metrics history to {}, retrying with the next sample: {}", folder, e.toString());
            }
            isBroken = true;
        }
    }

    private static Map<SeriesKey, Double> rates(Map<SeriesKey, Double> values, long elapsedMs) {
        Map<SeriesKey, Double> rates = new HashMap<>();
        values.forEach((key, value) ->
                rates.put(key, key.figure().isRate() ? value * SECOND_MS / Math.max(1, elapsedMs) : value));
        return rates;
    }

    private static void append(
            HistoryFolder to, long timeMs, Map<SeriesKey, Double> some, Map<SeriesKey, Double> others)
            throws IOException {
        Map<String, Double> row = new HashMap<>();
        for (Map<SeriesKey, Double> values : List.of(some, others)) {
            values.forEach((key, value) -> row.put(key.text(), value));
        }
        to.append(timeMs / to.stepMs() * to.stepMs(), row);
    }

    private HistoryFolder hour() throws IOException {
        if (hour == null) {
            hour = HistoryFolder.open(folder.resolve("hour"), HOUR);
        }
        return hour;
    }

    private HistoryFolder month() throws IOException {
        if (month == null) {
            month = HistoryFolder.open(folder.resolve("month"), MONTH);
        }
        return month;
    }

    /** Returns the points of the time range, oldest first. There are none for periods when the server was down. */
    public synchronized List<Point> points(Figure figure, Subject of, Duration time) {
        List<Point> points = new ArrayList<>();
        long fromMs = broker.timeMs() - time.toMillis();
        try {
            HistoryFolder kept = time.toMillis() <= HOUR_MS ? hour() : month();
            kept.read(fromMs, name -> isAsked(SeriesKey.parse(name), figure, of), (timeMs, values) -> {
                double value = figure == Figure.WAITING
                        ? values.stream().mapToDouble(Float::doubleValue).max().orElse(0)
                        : values.stream().mapToDouble(Float::doubleValue).sum();
                points.add(new Point(Instant.ofEpochMilli(timeMs), value));
            });
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read the metrics history from " + folder, e);
        }
        return points;
    }

    private static boolean isAsked(SeriesKey key, Figure figure, Subject of) {
        if (key.figure() != figure) {
            return false;
        }
        boolean wantsAll = of.topic.isEmpty() && of.group.isEmpty();
        return wantsAll
                ? key.isAll()
                : !key.isAll()
                        && (of.topic.isEmpty() || of.topic.equals(key.topic()))
                        && (of.group.isEmpty() || of.group.equals(key.group()));
    }
}
