package io.ternmq.protocol.send;

import io.ternmq.admin.MessageKeys;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/**
 * A change of a topic's pending job with one key, and the rules by which every engine decides it. A job is a delayed
 * message, and is pending until it is due. A due job is never touched, so a stream of replacements cannot hold it back.
 *
 * @param waitMsMax how long after the first of a series of replacing sends the job is due at the latest; 0 for no limit
 * @param requestId the same in every attempt, so that a retry gets the first outcome; empty if it is never retried
 */
public record JobRequest(Action action, String key, long waitMsMax, String requestId) {
    private static final int CHARS_MAX = 255;

    /** What happens if a job with the key is pending. */
    public enum Action {
        REPLACE,
        SKIP,
        CANCEL
    }

    /** @throws RejectedException if a field is invalid */
    public JobRequest {
        if (!MessageKeys.isValid(key) || key.length() > CHARS_MAX || key.chars().anyMatch(Character::isISOControl)) {
            throw invalid(
                    "job key",
                    key,
                    "not blank, at most " + CHARS_MAX
                            + " characters, no control characters, and no white space but spaces");
        }
        if (waitMsMax < 0) {
            throw invalid("longest wait", waitMsMax + " ms", "not negative");
        }
        if (requestId.length() > CHARS_MAX) {
            throw invalid("request id", requestId, "at most " + CHARS_MAX + " characters");
        }
    }

    /**
     * Parses the result of {@link #format}.
     *
     * @throws RejectedException if the text is malformed
     */
    public static JobRequest parse(String text) {
        String[] words = text.split(" ", 4);
        try {
            return new JobRequest(Action.valueOf(words[0]), words[3], Long.parseLong(words[1]), words[2]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw invalid("job", text, "an action, the longest wait, a request id and a key");
        }
    }

    /** Returns the form in a remoting request and in an outbox. The request id must not contain a space. */
    public String format() {
        return action + " " + waitMsMax + " " + requestId + " " + key;
    }

    static RejectedException invalid(String name, String value, String expected) {
        String shown = value.length() > CHARS_MAX ? value.substring(0, CHARS_MAX) + "…" : value;
        return new RejectedException(ErrorCode.ILLEGAL, name + ": '" + shown + "' (expected: " + expected + ")");
    }

    /** @throws RejectedException if the topic cannot have a job */
    public static void requireSupported(String topic) {
        if (Names.isInternalTopic(topic)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "topic: " + topic + " (expected: one that is not internal, for a keyed job)");
        }
    }

    /** Returns the error text for a job that has no delay. */
    public String missingDelay() {
        return "delay: none for the job '" + key
                + "' (expected: a delay or a delivery time, because a job is pending only until it is due)";
    }

    public boolean isCancel() {
        return action == Action.CANCEL;
    }

    public JobOutcome outcome(boolean isPending) {
        return switch (action) {
            case REPLACE -> isPending ? JobOutcome.REPLACED : JobOutcome.ADDED;
            case SKIP -> isPending ? JobOutcome.SKIPPED : JobOutcome.ADDED;
            case CANCEL -> isPending ? JobOutcome.CANCELLED : JobOutcome.NOT_PENDING;
        };
    }

    /**
     * Returns when the request's message is due. That is never in the past, so it follows its key's earlier jobs.
     *
     * @param wantedMs the delivery time of the message itself
     * @param sinceMs the time of the send that found no job pending
     */
    public long dueMs(long wantedMs, long sinceMs, long nowMs) {
        return Math.max(nowMs, waitMsMax == 0 ? wantedMs : sinceMs + Math.min(waitMsMax, wantedMs - sinceMs));
    }

    public JobRequest withoutRequestId() {
        return new JobRequest(action, key, waitMsMax, "");
    }

    /**
     * Only a topic with a deduplication window compares message ids, because elsewhere an application may give all
     * versions of a job one id. A duplicate is {@link JobOutcome#SKIPPED}, and only a stored job takes its id.
     *
     * @param key need not be valid, as it may come from a stored message
     * @param windowMs the topic's deduplication window, or 0
     */
    public static SendIdentity identity(Action action, String key, String messageId, String requestId, long windowMs) {
        return SendIdentity.of(action + "\n" + key, action == Action.CANCEL ? "" : messageId, requestId, windowMs);
    }
}
