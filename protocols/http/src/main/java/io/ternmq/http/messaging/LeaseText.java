package io.ternmq.http.messaging;

import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.shard.lease.LeaseHandle;
import io.ternmq.shard.lease.QueueRef;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Encodes a lease for clients: the fields {@code v1 group topic partition offset time} in URL-safe Base64. */
final class LeaseText {
    private static final String VERSION = "v1";
    private static final int FIELDS = 6;

    private LeaseText() {}

    static String of(QueueRef queue, long offset, long popTimeMs) {
        String fields = String.join(
                " ",
                VERSION,
                queue.group(),
                queue.topic(),
                Integer.toString(queue.queueId()),
                Long.toString(offset),
                Long.toString(popTimeMs));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(fields.getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes a lease; rejects malformed text. */
    static LeaseHandle read(String text) {
        try {
            String[] fields = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
            if (fields.length == FIELDS && fields[0].equals(VERSION)) {
                QueueRef queue = new QueueRef(fields[1], fields[2], Integer.parseInt(fields[3]));
                return new LeaseHandle(queue, new long[] {Long.parseLong(fields[4])}, Long.parseLong(fields[5]));
            }
        } catch (IllegalArgumentException e) {
            throw invalidLease(text);
        }
        throw invalidLease(text);
    }

    private static ProblemException invalidLease(String text) {
        return new ProblemException(Problem.invalidValue("lease", text, "the lease of a received message"));
    }
}
