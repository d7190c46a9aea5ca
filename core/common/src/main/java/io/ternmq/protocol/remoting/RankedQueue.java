package io.ternmq.protocol.remoting;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A queue of a priority topic that has a message for a group. A POP request with the field {@value #REQUEST_FIELD}
 * leases nothing from a priority topic in several shards. Its response instead lists the queues to poll, in order, in
 * the field {@value #FIELD}, as {@code queue:broker,queue:broker}.
 *
 * @param queueId -1 for any queue of the broker
 */
public record RankedQueue(String broker, int queueId) {
    public static final String REQUEST_FIELD = "rank";
    public static final String FIELD = "ranking";

    public static String format(List<RankedQueue> ranking) {
        return ranking.stream().map(queue -> queue.queueId + ":" + queue.broker).collect(Collectors.joining(","));
    }

    public static List<RankedQueue> parse(String text) throws BadFieldException {
        if (text.isEmpty()) {
            return List.of();
        }
        List<RankedQueue> ranking = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            String[] parts = entry.split(":", 2);
            if (parts.length != 2 || !parts[0].matches("-1|\\d{1,9}")) {
                throw new BadFieldException(FIELD, text, "a list of queue:broker");
            }
            ranking.add(new RankedQueue(parts[1], Integer.parseInt(parts[0])));
        }
        return Collections.unmodifiableList(ranking);
    }
}
