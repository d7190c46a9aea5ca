package io.ternmq.admin;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** An offset in a partition that is numbered across all shards. A list of these is the bound of a plan. */
public record NumberedOffset(int partitionNumber, long offset) {
    private static final Pattern TEXT = Pattern.compile("\\s*(\\d{1,9})\\s*=\\s*(\\d{1,18})\\s*");

    public NumberedOffset {
        if (partitionNumber < 0 || offset < 0) {
            throw AdminException.invalid(
                    "partition and offset: " + partitionNumber + "=" + offset + " (expected: 0 or more for both)");
        }
    }

    /** Returns the offsets by partition number, or throws if a partition has two. */
    public static Map<Integer, Long> byPartition(List<NumberedOffset> offsets) {
        Map<Integer, Long> all = new TreeMap<>();
        for (NumberedOffset each : offsets) {
            if (all.put(each.partitionNumber, each.offset) != null) {
                throw AdminException.invalid("partition: " + each.partitionNumber + " twice (expected: each once)");
            }
        }
        return all;
    }

    public static List<NumberedOffset> of(Map<Integer, Long> byPartition) {
        return byPartition.entrySet().stream()
                .map(each -> new NumberedOffset(each.getKey(), each.getValue()))
                .toList();
    }

    /** Returns a text such as {@code 0=17,1=4}. */
    public static String format(List<NumberedOffset> offsets) {
        return offsets.stream()
                .sorted(Comparator.comparingInt(NumberedOffset::partitionNumber))
                .map(NumberedOffset::toString)
                .collect(Collectors.joining(","));
    }

    /** The inverse of {@link #format}, for at least one offset. */
    public static List<NumberedOffset> parse(String text) {
        List<NumberedOffset> offsets = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            Matcher pair = TEXT.matcher(part);
            if (!pair.matches()) {
                throw AdminException.invalid("offsets: '" + part + "' (expected: PARTITION=OFFSET, as in 0=17,1=4)");
            }
            offsets.add(new NumberedOffset(Integer.parseInt(pair.group(1)), Long.parseLong(pair.group(2))));
        }
        return offsets;
    }

    /** Throws unless each offset is of one of these partitions. */
    public static void requireKnown(List<NumberedOffset> offsets, Set<Integer> partitionNumbers) {
        for (NumberedOffset each : offsets) {
            if (!partitionNumbers.contains(each.partitionNumber)) {
                throw AdminException.invalid("partition: " + each.partitionNumber + " (expected: one of the topic's)");
            }
        }
    }

    @Override
    public String toString() {
        return partitionNumber + "=" + offset;
    }
}
