package io.ternmq.http.messaging;

import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Encodes a lease for clients: the fields {@code v1 group topic partition offset time} in URL-safe Base64. */
final class LeaseText {
    private static final String VERSION = "v1";
    private static final int WORDS = 6;

    private LeaseText() {}

    static String of(QueueRef queue, long offset, long popTimeMs) {
        String words = String.join(
                " ",
                VERSION,
                queue.group(),
                queue.topic(),
                Integer.toString(queue.queueId()),
                Long.toString(offset),
                Long.toString(popTimeMs));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(words.getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes a lease; rejects malformed text. */
    static LeaseHandle read(String text) {
        try {
            String[] words = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8).split(" ", -1);
            if (words.length == WORDS && words[0].equals(VERSION)) {
                QueueRef queue = new QueueRef(words[1], words[2], Integer.parseInt(words[3]));
                return new LeaseHandle(queue, new long[] {Long.parseLong(words[4])}, Long.parseLong(words[5]));
            }
        } catch (IllegalArgumentException e) {
            throw refused(text);
        }
        throw refused(text);
    }

    private static ProblemException refused(String text) {
        return new ProblemException(Problem.wrongValue("lease", text, "the lease of a received message"));
    }
}
