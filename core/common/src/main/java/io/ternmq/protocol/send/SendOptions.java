package io.ternmq.protocol.send;

import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * What a send asks for, besides storing its messages. Only the sender and the engine that stores them read it, so a new
 * option changes no layer in between.
 *
 * @param job null unless the send has one message that is a keyed job, or cancels a job
 * @param requestId the same in every attempt to send one delayed message; empty for none. A job has its own
 * @param isRetry whether an earlier attempt may have been stored
 * @param abandoned the sender's earlier calls for the same job key or message id, whose outcome it has never learned.
 *     They must not take effect after this one
 * @param followsLostAttempt whether the sender knows of an unanswered attempt, which may therefore still arrive
 */
public record SendOptions(
        @Nullable JobRequest job, String requestId, boolean isRetry, List<Call> abandoned, boolean followsLostAttempt) {
    public static final SendOptions NONE = new SendOptions(null, "", false, List.of());
    public static final int ABANDONED_MAX = 8;

    /**
     * One call of the application, with all its attempts.
     *
     * @param action null for a delayed message that is no job
     */
    public record Call(JobRequest.@Nullable Action action, String requestId, String messageId) {}

    /** @throws RejectedException if there are too many abandoned calls */
    public SendOptions {
        if (abandoned.size() > ABANDONED_MAX) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "abandoned calls: " + abandoned.size() + " (expected: at most " + ABANDONED_MAX + ")");
        }
    }

    /** For a sender that says whether it is retrying. */
    public SendOptions(@Nullable JobRequest job, String requestId, boolean isRetry, List<Call> abandoned) {
        this(job, requestId, isRetry, abandoned, isRetry);
    }

    public static SendOptions of(JobRequest job) {
        return new SendOptions(job, "", false, List.of());
    }

    /** Returns the options of a sender that does not say whether it is retrying. */
    public static SendOptions ofAnyAttempt(String requestId) {
        return new SendOptions(null, requestId, true, List.of(), false);
    }

    /** Returns the options for a send that is never repeated. */
    public SendOptions withoutRequestId() {
        return job == null ? NONE : of(job.withoutRequestId());
    }

    /** Returns whether the send cancels a keyed job. It then needs no message, and stores none. */
    public boolean isCancel() {
        return job != null && job.isCancel();
    }

    public Call call(String messageId) {
        return job == null ? new Call(null, requestId, messageId) : new Call(job.action(), job.requestId(), messageId);
    }

    /**
     * Returns the names of this send's own call, or of an abandoned one.
     *
     * @param windowMs the topic's deduplication window, or 0
     */
    public SendIdentity identity(Call call, long windowMs) {
        JobRequest.Action action = call.action();
        return job == null || action == null
                ? SendIdentity.of("DELAY\n" + call.messageId(), "", call.requestId(), windowMs)
                : JobRequest.identity(action, job.key(), call.messageId(), call.requestId(), windowMs);
    }

    /** Returns how long the request of this send's own call, or of an abandoned one, must be remembered. */
    public long requestKeptMs(Call call, SendIdentity identity) {
        return followsLostAttempt || abandoned.contains(call)
                ? Math.max(identity.keptMs(), SendIdentity.LOST_KEPT_MS)
                : identity.keptMs();
    }

    /** Returns the form in a remoting request, without the job. No id may contain a space. */
    public String format() {
        var words = new StringJoiner(" ");
        if (!requestId.isEmpty() || isRetry) {
            words.add((isRetry ? "retry=" : "request=") + requestId);
        }
        for (Call call : abandoned) {
            words.add("abandoned=" + Objects.toString(call.action(), "") + "," + call.requestId() + ","
                    + call.messageId());
        }
        return words.toString();
    }

    /**
     * Parses the result of {@link #format}, and skips the options of later versions.
     *
     * @throws RejectedException if the text is malformed
     */
    public static SendOptions parse(@Nullable JobRequest job, @Nullable String text) {
        if (text == null) {
            return job == null ? NONE : of(job);
        }
        String requestId = "";
        boolean isRetry = false;
        List<Call> abandoned = new ArrayList<>();
        for (String word : text.split(" ", -1)) {
            String value = word.substring(word.indexOf('=') + 1);
            if (word.startsWith("request=") || word.startsWith("retry=")) {
                requestId = value;
                isRetry = word.startsWith("retry=");
            } else if (word.startsWith("abandoned=")) {
                abandoned.add(parseCall(value));
            }
        }
        return new SendOptions(job, requestId, isRetry, abandoned);
    }

    private static Call parseCall(String text) {
        String[] fields = text.split(",", 3);
        try {
            return new Call(fields[0].isEmpty() ? null : JobRequest.Action.valueOf(fields[0]), fields[1], fields[2]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw JobRequest.invalid("abandoned", text, "an action, a request id and a message id");
        }
    }
}
