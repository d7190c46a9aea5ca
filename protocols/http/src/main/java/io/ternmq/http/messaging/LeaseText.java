package io.ternmq.http.messaging;

import io.ternmq.node.messaging.LeaseId;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a lease as text for clients. The text is the fields {@code v1 group topic partition offset time} in URL-safe
 * Base64. For shards other than 0, it is prefixed with the shard number and a dot.
 */
final class LeaseText {
    private static final String VERSION = "v1";
    private static final int FIELDS = 6;

    private LeaseText() {}

    static String of(LeaseId lease) {
        String fields = String.join(
                " ",
                VERSION,
                lease.group(),
                lease.topic(),
                Integer.toString(lease.queueId()),
                Long.toString(lease.offset()),
                Long.toString(lease.popTimeMs()));
        String text = Base64.getUrlEncoder().withoutPadding().encodeToString(fields.getBytes(StandardCharsets.UTF_8));
        return lease.shard() == 0 ? text : lease.shard() + "." + text;
    }

    /**
     * Decodes a lease; rejects malformed text.
     *
     * @param defaultShard for a text without a shard number
     */
    static LeaseId read(String text, int defaultShard) {
        LeaseId lease = find(text, defaultShard);
        if (lease == null) {
            throw HttpMessaging.invalidLease(text);
        }
        return lease;
    }

    /** Like {@link #read}, but returns null for malformed text. */
    static @Nullable LeaseId find(String text, int defaultShard) {
        try {
            int dot = text.indexOf('.');
            int shard = dot < 0 ? defaultShard : Integer.parseInt(text, 0, dot, 10);
            byte[] bytes = Base64.getUrlDecoder().decode(text.substring(dot + 1));
            String[] fields = new String(bytes, StandardCharsets.UTF_8).split(" ", -1);
            if (fields.length == FIELDS && fields[0].equals(VERSION)) {
                return new LeaseId(
                        shard,
                        fields[1],
                        fields[2],
                        Integer.parseInt(fields[3]),
                        Long.parseLong(fields[4]),
                        Long.parseLong(fields[5]));
            }
        } catch (IllegalArgumentException e) {
            return null;
        }
        return null;
    }
}
