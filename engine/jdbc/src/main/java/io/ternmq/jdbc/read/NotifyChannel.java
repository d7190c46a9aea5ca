package io.ternmq.jdbc.read;

import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The channel on which the processes of a queue in PostgreSQL announce the partitions that they have written to. A
 * process holds a shared advisory lock with both keys while it listens, so that senders can see it.
 *
 * <p>A notification is only a hint to poll, so colliding keys and foreign payloads do no harm.
 */
public record NotifyChannel(int queueKey, int processKey) {
    /** A payload may have 8,000 bytes. */
    private static final int PARTITIONS_MAX = 512;

    /** @param tables the schema and the prefix of the queue's tables */
    public static NotifyChannel of(String tables, String process) {
        return new NotifyChannel(tables.hashCode() & Integer.MAX_VALUE, process.hashCode() & Integer.MAX_VALUE);
    }

    String name() {
        return "ternmq" + queueKey;
    }

    /** Further partitions are left to polling. */
    String payload(Collection<Integer> parts) {
        return processKey + ":"
                + parts.stream().limit(PARTITIONS_MAX).map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Returns the database ids of the partitions; none if this process has sent the payload, or none of ours. */
    Set<Integer> partitions(String payload) {
        String[] fields = payload.split(":", -1);
        if (fields.length != 2 || fields[0].equals(Integer.toString(processKey))) {
            return Set.of();
        }
        try {
            return Arrays.stream(fields[1].split(",", -1)).map(Integer::valueOf).collect(Collectors.toSet());
        } catch (NumberFormatException foreign) {
            return Set.of();
        }
    }
}
