package io.ternmq.mqtt.session;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MqttAdmin;
import io.ternmq.admin.Page;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.RetainedRef;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists and deletes session state for {@link MqttAdmin}, one page at a time. Event loop only. */
public final class SessionAdministration {
    private static final int PAGE_BODY_BYTES_MAX = 4 * 1024 * 1024;

    /** Limits one removal to about 256 KB of records. */
    private static final int REMOVED_CHARS_MAX = 128 * 1024;

    private static final int ROW_CHARS = 256;

    private final MqttSessions sessions;
    private final SessionListing listing;
    private final PubSub pubSub;

    public SessionAdministration(MqttSessions sessions) {
        this.sessions = sessions;
        this.listing = new SessionListing(sessions);
        this.pubSub = sessions.context().pubSub();
    }

    public void sessions(
            MqttAdmin.SessionQuery query, Page.Request page, Callback<Page<MqttAdmin.MqttSessionView>> callback) {
        listing.sessions(
                query.prefix(),
                session -> (query.user().isEmpty() || query.user().equals(Principal.nameOf(session.owner())))
                        && (query.offlineMs() == 0 || session.offlineSinceMs() <= pubSub.nowMs() - query.offlineMs())
                        && (query.connected() == null || query.connected() == (session.connection() != null)),
                page,
                callback.after(found -> view(found, callback)));
    }

    private void view(Page<MqttSession> found, Callback<Page<MqttAdmin.MqttSessionView>> callback) {
        listing.countParked(
                found.items().stream().map(MqttSession::clientId).toList(),
                callback.after(counts -> callback.onSuccess(
                        found.map(session -> view(session, counts.getOrDefault(session.clientId(), 0))))));
    }

    private MqttAdmin.MqttSessionView view(MqttSession session, int parkedCount) {
        SessionConnection connection = session.connection();
        SessionQueue queue = session.queue();
        return new MqttAdmin.MqttSessionView(
                session.clientId(),
                session.owner().isEmpty() ? null : Principal.nameOf(session.owner()),
                connection != null,
                connection == null ? null : connection.remoteAddress(),
                session.isPersistent(),
                connection == null && session.expiryS() != SessionLimits.NEVER
                        ? Instant.ofEpochMilli(session.expiresMs())
                        : null,
                session.subscribers().size(),
                queue == null
                        ? 0
                        : Math.min(
                                sessions.context().limits().messagesMax(), queue.unacknowledgedCount() + parkedCount),
                session.droppedCount(),
                session.offlineSinceMs() == Long.MAX_VALUE ? null : Instant.ofEpochMilli(session.offlineSinceMs()));
    }

    private MqttSession require(String clientId) {
        MqttSession session = listing.find(clientId);
        if (session == null) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME, "client id: '" + clientId + "' (expected: one that has an MQTT session)");
        }
        return session;
    }

    /** @param started runs once the session is found and its deletion has begun */
    public void deleteSession(String clientId, Runnable started, Callback<Boolean> callback) {
        listing.load(clientId, callback, () -> {
            require(clientId);
            delete(clientId, callback);
            started.run();
        });
    }

    /** @param started runs if the session is unused, once its deletion has begun */
    public void deleteUnusedSession(
            String clientId, long offlineSinceMs, Runnable started, Callback<Boolean> callback) {
        listing.load(clientId, callback, () -> {
            // Unless the session is busy, its deletion begins in this task, before any CONNECT.
            MqttSession session = sessions.parked().isBusy(clientId) ? null : listing.find(clientId);
            if (session == null || session.offlineSinceMs() > offlineSinceMs) {
                callback.onSuccess(false);
            } else {
                delete(clientId, callback);
                started.run();
            }
        });
    }

    private void delete(String clientId, Callback<Boolean> callback) {
        sessions.parking().unpark(clientId, () -> true, parked -> false, callback.after(unparked -> {
            MqttSession resident = sessions.resident(clientId);
            if (resident == null) {
                sessions.parked().scanSoon();
                callback.onSuccess(true);
            } else {
                sessions.delete(resident, callback);
            }
        }));
    }

    /** The cursor is the length of the client id, a colon, the client id and the filter. */
    public void subscriptions(
            String clientId, String topic, Page.Request page, Callback<Page<MqttAdmin.MqttSubscriptionView>> callback) {
        String afterClient = "";
        String afterFilter = "";
        if (!page.after().isEmpty()) {
            try {
                int start = page.after().indexOf(':') + 1;
                int end = start + Integer.parseInt(page.after().substring(0, start - 1));
                afterClient = page.after().substring(start, end);
                afterFilter = page.after().substring(end);
            } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
                throw AdminException.invalidCursor(page.after());
            }
        }
        subscriptions(clientId, topic, afterClient, afterFilter, page.limit(), callback);
    }

    private void subscriptions(
            String clientId,
            String topic,
            String afterClient,
            String afterFilter,
            int limit,
            Callback<Page<MqttAdmin.MqttSubscriptionView>> callback) {
        String firstId = clientId.isEmpty() ? afterClient : clientId;
        listing.load(firstId, callback, () -> {
            List<MqttAdmin.MqttSubscriptionView> found = new ArrayList<>();
            // An empty filter in the cursor means that all subscriptions of the cursor's session have been listed.
            MqttSession first = listing.find(firstId);
            if (first != null && (!afterFilter.isEmpty() || afterClient.isEmpty())) {
                addSubscriptions(first, topic, afterFilter, limit + 1, found);
            }
            if (!clientId.isEmpty() || found.size() > limit) {
                callback.onSuccess(page(found, limit, null));
                return;
            }
            listing.sessions(
                    "",
                    session -> matching(session, topic).findAny().isPresent(),
                    new Page.Request(afterClient, limit),
                    callback.after(others -> {
                        others.items().forEach(session -> addSubscriptions(session, topic, "", limit + 1, found));
                        String next = others.next();
                        callback.onSuccess(page(found, limit, next == null ? null : cursor(next, "")));
                    }));
        });
    }

    private static Page<MqttAdmin.MqttSubscriptionView> page(
            List<MqttAdmin.MqttSubscriptionView> found, int limit, @Nullable String next) {
        if (found.size() <= limit) {
            return new Page<>(found, next);
        }
        MqttAdmin.MqttSubscriptionView last = found.get(limit - 1);
        return new Page<>(found.subList(0, limit), cursor(last.clientId(), last.filter()));
    }

    private static String cursor(String clientId, String filter) {
        return clientId.length() + ":" + clientId + filter;
    }

    private static Stream<Subscriber> matching(MqttSession session, String topic) {
        return session.subscribers().values().stream()
                .filter(subscriber -> topic.isEmpty() || subscriber.filter().matches(topic));
    }

    private static void addSubscriptions(
            MqttSession session, String topic, String after, int countMax, List<MqttAdmin.MqttSubscriptionView> found) {
        matching(session, topic)
                .map(Subscriber::options)
                .filter(options -> options.filter().compareTo(after) > 0)
                .sorted(Comparator.comparing(SubscriptionOptions::filter))
                .limit(countMax - (long) found.size())
                .forEach(options -> found.add(new MqttAdmin.MqttSubscriptionView(
                        session.clientId(),
                        options.filter(),
                        options.qos(),
                        options.isNoLocal(),
                        options.isRetainAsPublished(),
                        session.connection() != null)));
    }

    public void deleteSubscription(String clientId, String filter, Callback<Boolean> callback) {
        sessions.parking()
                .unpark(
                        clientId,
                        () -> true,
                        parked -> true,
                        callback.after(unparked ->
                                listing.load(clientId, callback, () -> unsubscribe(clientId, filter, callback))));
    }

    private void unsubscribe(String clientId, String filter, Callback<Boolean> callback) {
        MqttSession session = require(clientId);
        if (!session.subscribers().containsKey(filter)) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME,
                    "filter: '" + filter + "' (expected: one that the client '" + clientId + "' subscribes to)");
        }
        new SubscriptionService(sessions)
                .unsubscribe(session, List.of(filter), callback.after(existed -> callback.onSuccess(true)));
        SessionConnection connection = session.connection();
        if (connection != null) {
            connection.subscriptionsChanged();
        }
    }

    /** Returns whether the retained messages of all shards are known. */
    public boolean isLoaded() {
        return pubSub.publisher().isLoaded();
    }

    /** Finds the topic names that have a retained message. */
    public void retainedTopics(TopicFilter filter, Page.Request page, Callback<Page<String>> callback) {
        String prefix = filter.levels().stream()
                .takeWhile(level -> !level.equals(TopicFilter.SINGLE_LEVEL) && !level.equals(TopicFilter.MULTI_LEVEL))
                .collect(Collectors.joining("/"));
        listing.retained(prefix, filter::matches, page, callback);
    }

    /** Looks up the retained messages of the topics, except those of deleted topics. */
    private void findLive(List<String> topics, Callback<Map<String, RetainedRef>> callback) {
        Map<String, RetainedRef> found = new HashMap<>();
        sessions.retained()
                .pages()
                .loadEach(
                        topics,
                        topic -> found.compute(topic, (same, old) -> live(topic)),
                        () -> callback.onSuccess(found));
    }

    private @Nullable RetainedRef live(String topic) {
        RetainedRef entry = sessions.retained().get(topic);
        return entry == null
                        || sessions.context()
                                .topicIds()
                                .isDeleted(TopicName.of(topic).topic(), entry.topicId(), entry.location())
                ? null
                : entry;
    }

    /** Reads the retained messages of the topics, except those that have expired or were deleted. */
    public void readRetained(
            List<String> topics, int bodyBytesMax, Callback<List<MqttAdmin.RetainedMessage>> callback) {
        findLive(topics, callback.after(live -> {
            long[] locations = topics.stream()
                    .flatMap(topic -> Stream.ofNullable(live.get(topic)))
                    .mapToLong(RetainedRef::location)
                    .toArray();
            readRetained(locations, bodyBytesMax, callback);
        }));
    }

    private void readRetained(long[] locations, int bodyBytesMax, Callback<List<MqttAdmin.RetainedMessage>> callback) {
        int bytesMax = Math.min(bodyBytesMax, PAGE_BODY_BYTES_MAX / Math.max(1, locations.length));
        MqttAdmin.@Nullable RetainedMessage[] found = new MqttAdmin.RetainedMessage[locations.length];
        long nowMs = pubSub.nowMs();

        pubSub.locator()
                .read(
                        locations,
                        (i, record) -> {
                            ApplicationMessage message = ApplicationMessage.at(record, locations[i], pubSub);
                            byte[] body = message.payload();
                            if (message.secondsLeft(nowMs) > 0) {
                                found[i] = new MqttAdmin.RetainedMessage(
                                        message.topic(),
                                        message.qos(),
                                        Instant.ofEpochMilli(record.storeTimestamp()),
                                        body.length,
                                        Arrays.copyOf(body, Math.min(body.length, bytesMax)));
                            }
                        },
                        callback.after(all -> callback.onSuccess(
                                Stream.of(found).filter(Objects::nonNull).toList())));
    }

    /** Deletes the retained messages of the topics, unless they are replaced meanwhile. The result is their number. */
    public void deleteRetained(List<String> topics, Callback<Integer> callback) {
        findLive(topics, callback.after(live -> {
            Queue<Map.Entry<String, RetainedRef>> left = live.entrySet().stream()
                    .sorted(Comparator.comparingInt(entry -> entry.getValue().shard()))
                    .collect(Collectors.toCollection(ArrayDeque::new));
            deleteNext(left, 0, callback);
        }));
    }

    private void deleteNext(Queue<Map.Entry<String, RetainedRef>> left, int deleted, Callback<Integer> callback) {
        if (left.isEmpty()) {
            callback.onSuccess(deleted);
            return;
        }
        int shard = left.element().getValue().shard();
        Map<String, RetainedRef> batch = new HashMap<>();
        for (long chars = 0;
                chars < REMOVED_CHARS_MAX
                        && !left.isEmpty()
                        && left.element().getValue().shard() == shard; ) {
            Map.Entry<String, RetainedRef> next = left.remove();
            batch.put(next.getKey(), next.getValue());
            chars += ROW_CHARS + next.getKey().length();
        }
        Callback<Map<String, RetainedRef>> counting =
                callback.after(kept -> deleteNext(left, deleted + batch.size() - kept.size(), callback));
        sessions.retainedMessages()
                .remove(shard, batch, callback.after(stored -> findLive(List.copyOf(batch.keySet()), counting)));
    }
}
