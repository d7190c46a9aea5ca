package io.ternmq.node.admin.history;

import io.ternmq.admin.HistoryMetric;

/**
 * Identifies a time series.
 *
 * @param topic empty for the total
 * @param group empty for the total, and for the send rate
 */
record SeriesKey(HistoryMetric metric, String topic, String group) {
    private static final char SEPARATOR = ' ';

    /** Returns the key of the total over all topics and groups. */
    static SeriesKey all(HistoryMetric metric) {
        return new SeriesKey(metric, "", "");
    }

    boolean isAll() {
        return topic.isEmpty() && group.isEmpty();
    }

    /** Returns the stored form, which relies on names having no spaces. */
    String text() {
        return metric.name() + SEPARATOR + topic + SEPARATOR + group;
    }

    /** @throws IllegalArgumentException if the text is malformed */
    static SeriesKey parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("series: " + text + " (expected: FIGURE TOPIC GROUP)");
        }
        return new SeriesKey(HistoryMetric.valueOf(parts[0]), parts[1], parts[2]);
    }
}
