package io.ternmq.protocol.remoting;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The queue and offset of one message of a batch. A send response normally gives only the location of the first
 * message, and clients count up from its offset. Counting up gives wrong offsets if some messages were deduplicated.
 * In that case TernMQ lists every message's location in the field {@value #FIELD}, as
 * {@code queue:offset,queue:offset}.
 */
public record StoredOffset(int queueId, long offset) {
    public static final String FIELD = "storedAt";

    public static String format(List<StoredOffset> places) {
        return places.stream().map(place -> place.queueId + ":" + place.offset).collect(Collectors.joining(","));
    }

    /**
     * Reads the locations of a batch's messages from a send response.
     *
     * @throws BadFieldException if the response lacks them
     */
    public static List<StoredOffset> of(RemotingFrame response, int count) throws BadFieldException {
        String all = response.get(FIELD);
        if (all == null) {
            int queueId = response.getInt("queueId");
            long offset = response.getLong("queueOffset");
            return new AbstractList<>() { // a view, so that a large batch needs no object for each message
                @Override
                public StoredOffset get(int index) {
                    return new StoredOffset(queueId, offset + Objects.checkIndex(index, count));
                }

                @Override
                public int size() {
                    return count;
                }
            };
        }
        List<StoredOffset> places = new ArrayList<>(count);
        for (String place : all.split(",", -1)) {
            places.add(parse(place));
        }
        if (places.size() != count) {
            throw bad(all);
        }
        return places;
    }

    private static StoredOffset parse(String text) throws BadFieldException {
        int colon = text.indexOf(':');
        try {
            return new StoredOffset(
                    Integer.parseInt(text.substring(0, Math.max(0, colon))), Long.parseLong(text.substring(colon + 1)));
        } catch (NumberFormatException e) {
            throw bad(text);
        }
    }

    private static BadFieldException bad(String text) {
        return new BadFieldException(FIELD, text, "queue and offset of each message");
    }
}
