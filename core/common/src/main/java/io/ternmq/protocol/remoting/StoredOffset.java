package io.ternmq.protocol.remoting;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The queue and offset of one message of a batch. A send response normally gives only the location of the first
 * message, and clients count up from its offset. Counting up gives wrong offsets if some messages were deduplicated.
 * In that case TernMQ lists every message's location in the field {@value #FIELD}, as
 * {@code queue:offset,queue:offset}.
 *
 * @param broker the broker that has the message; empty for the one that it was sent to
 */
public record StoredOffset(int queueId, long offset, String broker) {
    public static final String FIELD = "storedAt";

    /**
     * Present if another broker has the original of a duplicate. It lists runs of messages with the same
     * {@link #broker}, as {@code count:broker,count:broker}.
     */
    public static final String BROKERS_FIELD = "storedBy";

    /** Present if a single message was not stored, because it is a duplicate. */
    public static final String DUPLICATE_FIELD = "duplicate";

    public StoredOffset(int queueId, long offset) {
        this(queueId, offset, "");
    }

    public static String formatBrokers(List<String> brokers) {
        StringJoiner runs = new StringJoiner(",");
        int begin = 0;
        for (int end = 1; end <= brokers.size(); end++) {
            if (end == brokers.size() || !brokers.get(end).equals(brokers.get(begin))) {
                runs.add(end - begin + ":" + brokers.get(begin));
                begin = end;
            }
        }
        return runs.toString();
    }

    /** Returns each message's {@link #broker}, from the value of {@value #BROKERS_FIELD}. */
    public static List<String> parseBrokers(String text, int count) throws BadFieldException {
        List<String> brokers = new ArrayList<>(count);
        for (String run : text.split(",", -1)) {
            String[] parts = run.split(":", 2);
            int length = parts.length == 2 && parts[0].matches("\\d{1,9}") ? Integer.parseInt(parts[0]) : -1;
            if (length < 1 || length > count - brokers.size()) {
                throw badBrokers(text);
            }
            brokers.addAll(Collections.nCopies(length, parts[1]));
        }
        if (brokers.size() != count) {
            throw badBrokers(text);
        }
        return brokers;
    }

    private static BadFieldException badBrokers(String text) {
        return new BadFieldException(BROKERS_FIELD, text, "the broker of each message");
    }

    public static String format(List<StoredOffset> places) {
        return places.stream().map(place -> place.queueId + ":" + place.offset).collect(Collectors.joining(","));
    }

    /**
     * Reads the locations of a batch's messages from a send response.
     *
     * @throws BadFieldException if the response lacks them
     */
    public static List<StoredOffset> of(RemotingFrame response, int count) throws BadFieldException {
        List<StoredOffset> places = withoutBrokers(response, count);
        String text = response.get(BROKERS_FIELD);
        if (text == null) {
            return places;
        }
        List<String> brokers = parseBrokers(text, count);
        return IntStream.range(0, count)
                .mapToObj(i -> new StoredOffset(places.get(i).queueId, places.get(i).offset, brokers.get(i)))
                .toList();
    }

    private static List<StoredOffset> withoutBrokers(RemotingFrame response, int count) throws BadFieldException {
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
