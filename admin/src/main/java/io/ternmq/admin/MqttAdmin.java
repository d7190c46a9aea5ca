package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * MQTT's sessions, subscriptions and retained messages. Lists are sorted by client id or topic name. The work for one
 * page is limited, so a page of a filtered list may be short or empty and still have a next page.
 */
public interface MqttAdmin {
    MqttCounts counts();

    /** Returns where MQTT clients can connect, as {@code HOST:PORT}. */
    @Requires(Role.APPLICATION)
    List<String> addresses();

    Page<MqttSessionView> sessions(SessionQuery query, Page.Request page);

    /** Disconnects the client, and deletes its session with its subscriptions and queue. Throws if there is none. */
    @Audited("mqtt session delete")
    void deleteSession(String clientId);

    /**
     * Deletes a session unless its client has been connected after the given time. Returns whether it did.
     *
     * @param offlineSince as the session was listed
     */
    @Audited(
            value = "mqtt session delete",
            parameters = {"subject", "unused since"},
            result = "deleted")
    boolean deleteUnusedSession(String clientId, Instant offlineSince);

    /**
     * @param clientId selects one session; empty for all
     * @param topic selects the subscriptions that match this topic name; empty for all
     */
    Page<MqttSubscriptionView> subscriptions(String clientId, String topic, Page.Request page);

    /** Deletes a subscription, or throws if there is none. MQTT has no way to notify the client. */
    @Audited(
            value = "mqtt subscription delete",
            parameters = {"subject", "filter"})
    void deleteSubscription(String clientId, String filter);

    /**
     * @param filter a topic filter, or a name
     * @param bodyBytesMax the size to which each body is truncated; a page is also limited to 4 MiB
     */
    Page<RetainedMessage> retained(String filter, int bodyBytesMax, Page.Request page);

    /**
     * Deletes the next retained messages that match a topic filter, at most 10,000. Subscribers are not notified.
     *
     * @param after the previous result's {@code next}; empty to begin
     */
    @Audited(value = "mqtt retained delete", parameters = "subject", result = "*")
    RetainedDeletion deleteRetained(String filter, String after);

    /** @param sessions the number of sessions, both connected and offline */
    record MqttCounts(long connections, long sessions, long subscriptions, long retainedMessages) {}

    /**
     * @param prefix a prefix of the client id; empty for all
     * @param user the session's owner; empty for all
     * @param connected null for all
     * @param offlineMs selects the sessions that have been offline for at least so long; 0 for all
     */
    record SessionQuery(
            String prefix, String user, @Nullable Boolean connected, long offlineMs) {

        public SessionQuery(String prefix, String user, @Nullable Boolean connected) {
            this(prefix, user, connected, 0);
        }
    }

    /**
     * @param user its owner; null if it was created without a login
     * @param address the client's address; null while it is offline
     * @param persistent whether the session outlives its connection
     * @param expiresAt when an offline session ends; null while the client is connected, or if it never ends
     * @param queuedMessages the stored QoS 1 and 2 messages that the client has not acknowledged
     * @param droppedMessages the messages that the session has lost to a limit, retention or a revoked right
     * @param offlineSince no earlier than the end of its last connection; null while the client is connected
     */
    record MqttSessionView(
            String clientId,
            @Nullable String user,
            boolean connected,
            @Nullable String address,
            boolean persistent,
            @Nullable Instant expiresAt,
            int subscriptions,
            long queuedMessages,
            long droppedMessages,
            @Nullable Instant offlineSince) {}

    record MqttSubscriptionView(
            String clientId, String filter, int qos, boolean noLocal, boolean retainAsPublished, boolean connected) {}

    /**
     * @param topic the MQTT topic name
     * @param bodyBytes the length of the whole body
     */
    @SuppressWarnings("ArrayRecordComponent")
    record RetainedMessage(String topic, int qos, Instant stored, int bodyBytes, byte[] body) {}

    /** @param next the cursor to pass to the next call; null if the deletion is complete */
    record RetainedDeletion(int deleted, @Nullable String next) implements Audited.Result {
        @Override
        public Map<String, String> auditDetails() {
            return Map.of("deleted", Integer.toString(deleted));
        }
    }
}
