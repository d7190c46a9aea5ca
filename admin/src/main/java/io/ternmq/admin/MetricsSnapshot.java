package io.ternmq.admin;

import java.util.List;

/**
 * The metrics of one shard.
 *
 * @param processFamilies the metrics of the process that hosts the shard; the same for all shards of that process
 */
public record MetricsSnapshot(String broker, String process, List<Family> families, List<Family> processFamilies) {
    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM
    }

    /** @param name without a suffix such as {@code _total} */
    public record Family(String name, Type type, String help, List<Sample> samples) {}

    /**
     * @param suffix appended to the family's name
     * @param labels formatted by {@link #labels}
     */
    public record Sample(
            String suffix, @Name(Name.Of.LABELS) String labels, double value) {}

    /** Formats alternating names and values as Prometheus labels. Each label is preceded by a comma. */
    public static String labels(String... namesAndValues) {
        StringBuilder labels = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            String value = namesAndValues[i + 1]
                    .replace("\\", "\\\\")
                    .replace("\"", "\\\"")
                    .replace("\n", "\\n");
            labels.append(',')
                    .append(namesAndValues[i])
                    .append("=\"")
                    .append(value)
                    .append('"');
        }
        return labels.toString();
    }
}
