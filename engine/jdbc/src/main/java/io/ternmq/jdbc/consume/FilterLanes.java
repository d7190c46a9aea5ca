package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.protocol.receive.Ordering;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * How a group shares a topic while none of its filters covers all others. The members with one filter own the
 * partitions. Each other filter has a lane, through which its members get the messages that the owners do not want.
 *
 * @param owning the filter of the partitions' owners, as {@link FilterText}
 * @param others the filters that have a lane, each with its ordering
 */
record FilterLanes(String owning, Map<String, Ordering> others) {

    static final FilterLanes NONE = new FilterLanes("*", Map.of());

    /** A hash, because a filter can be longer than a lane's name. */
    static String name(String filter) {
        return "filter " + UUID.nameUUIDFromBytes(filter.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the lanes' names, each with its ordering. */
    Map<String, Ordering> open() {
        Map<String, Ordering> open = new HashMap<>();
        others.forEach((filter, ordering) -> open.put(name(filter), ordering));
        return open;
    }

    /** Returns a function from a message to its lane; empty for a message that stays with its partition's owner. */
    Function<MessageRow, String> compile() {
        Predicate<MessageRow> stays = FilterText.compile(owning);
        Map<String, Predicate<MessageRow>> lanes = new TreeMap<>();
        others.keySet().forEach(filter -> lanes.put(name(filter), FilterText.compile(filter)));
        return row -> stays.test(row)
                ? ""
                : lanes.entrySet().stream()
                        .filter(lane -> lane.getValue().test(row))
                        .map(Map.Entry::getKey)
                        .findFirst()
                        .orElse("");
    }
}
