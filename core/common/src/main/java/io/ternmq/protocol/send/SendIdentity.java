package io.ternmq.protocol.send;

import org.jspecify.annotations.Nullable;

/**
 * The two names by which an engine recognizes a send that it has seen before, within one topic.
 *
 * <ul>
 *   <li>The <b>request</b> is one call of the application. A client's retry and a relay's repeat have the same one. They
 *       change nothing, and get the first result, whatever has become of the message since.
 *   <li>The <b>message</b> is the application's id. Another request with that id is a duplicate, and is not stored.
 * </ul>
 *
 * <p>So a message that is removed before its delivery gives up its id, but not its request. The application can then
 * send it again, while a late retry cannot bring it back. Engines store hashes of both names, so their form is fixed.
 *
 * @param request null if the send is never retried
 * @param message null unless the topic has a deduplication window
 * @param keptMs how long both are remembered. A relay can repeat a request at any time within the window.
 */
public record SendIdentity(
        @Nullable String request, @Nullable String message, long keptMs) {
    /** How long a request is remembered at least. */
    public static final long KEPT_MS_MIN = 60_000;

    /** The same for a request that has an unanswered attempt. TCP gives that attempt up after about a quarter of it. */
    public static final long LOST_KEPT_MS = 3_600_000;

    /**
     * @param scope what must be equal too, such as a job's key
     * @param messageId may be empty, as may the request id
     * @param windowMs the topic's deduplication window, or 0
     */
    public static SendIdentity of(String scope, String messageId, String requestId, long windowMs) {
        String message = windowMs == 0 || messageId.isEmpty() ? null : scope + "\n" + messageId;
        String request = requestId.isEmpty() ? null : (message == null ? scope : message) + "\n" + requestId;
        return new SendIdentity(request, message, Math.max(KEPT_MS_MIN, windowMs));
    }
}
