package io.ternmq.checker.history;

import java.util.Random;

/** A message body that proves its own integrity: the id, the plan, and a filler that follows from the id. */
public record Payload(String id, Plan plan) {
    /** What the application will do with the message. */
    public enum Plan {
        SUCCEED,
        FAIL_ONCE,
        FAIL_ALWAYS,
        COMMIT,
        ROLLBACK
    }

    /** Above the size from which clients compress. */
    private static final int LARGE_CHARS = 12_000;

    private static final String LARGE_SUFFIX = "-large";

    /** Of other payloads, one in fifty is large. */
    public static Payload large(String id) {
        return new Payload(id + LARGE_SUFFIX, Plan.SUCCEED);
    }

    public int fillerChars() {
        int length = new Random(id.hashCode()).nextInt(200);
        return length < 4 || id.endsWith(LARGE_SUFFIX) ? LARGE_CHARS : length;
    }

    public String body() {
        var random = new Random(id.hashCode());
        var body = new StringBuilder(id + " " + plan + " ");
        for (int i = fillerChars(); i > 0; i--) {
            body.append((char) ('a' + random.nextInt(26)));
        }
        return body.toString();
    }

    /** An altered body gets an id that was never sent. */
    public static Payload of(String body) {
        String id = body.split(" ", 2)[0];
        for (Plan plan : Plan.values()) {
            if (body.startsWith(id + " " + plan + " ")
                    && new Payload(id, plan).body().equals(body)) {
                return new Payload(id, plan);
            }
        }
        return new Payload("altered:" + body, Plan.SUCCEED);
    }
}
