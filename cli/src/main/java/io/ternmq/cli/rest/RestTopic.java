package io.ternmq.cli.rest;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.client.json.JsonObject;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.message.MessageExpiry;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.send.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Sends and consumes a topic over an HTTP port, for which the Java API has no engine. Not thread-safe.
 */
public final class RestTopic {
    /** The maximum long-poll time. It is short, so that a command can stop without interrupting a poll. */
    static final Duration WAIT_MAX = Duration.ofMillis(500);

    private final RestConnection connection;
    private final ServerAdmin admin;
    private final String topic;

    /** A message that is hidden from the rest of its group until it is settled. */
    public record Leased(String lease, MessageView message) {}

    public RestTopic(RestConnection connection, String topic) {
        this.connection = connection;
        this.admin = connection.admin();
        this.topic = NameEscaping.escape(topic);
    }

    /**
     * Blocks until the response arrives, because concurrent HTTP requests could be reordered.
     *
     * @param target null to let the server choose; its broker is empty if there is only one
     */
    public CompletableFuture<RawSendResult> send(
            @Nullable Partition target, String id, Map<String, String> properties, byte[] body) {
        String query = target == null
                ? ""
                : "?partition=" + target.id()
                        + (target.broker().isEmpty() ? "" : "&broker=" + RestConnection.encode(target.broker()));
        Map<String, Object> message = new LinkedHashMap<>(Map.of(
                "id",
                id,
                "properties",
                properties,
                "encoding",
                "base64",
                "body",
                Base64.getEncoder().encodeToString(body)));
        long expiresAtMs = MessageExpiry.expiresAtMs(properties.get(PropertyNames.EXPIRES_AT_MS));
        if (expiresAtMs != MessageExpiry.NEVER) {
            message.put("expireAt", Instant.ofEpochMilli(expiresAtMs).toString());
        }
        try {
            JsonObject sent = connection.post("/topics/" + RestConnection.encode(topic) + "/messages" + query, message);
            var partition = new Partition(
                    NameEscaping.unescape(topic),
                    text(sent, "broker").orElseGet(() -> admin.shards().get(0)),
                    (int) sent.number("partition", 0));
            var receipt = new SendReceipt(id, partition, sent.number("offset", -1), text(sent, "handle"));
            return CompletableFuture.completedFuture(new RawSendResult(
                    receipt, "", number(sent), sent.text("duplicate", "").equals("true")));
        } catch (TernMQException | AdminException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    public JobResult sendJob(JobRequest job, Map<String, String> properties, byte[] body) {
        return changeJob(
                "?job=" + RestConnection.encode(job.key()) + "&unless-pending="
                        + (job.action() == JobRequest.Action.SKIP)
                        + (job.waitMsMax() == 0 ? "" : "&at-most=" + job.waitMsMax() + "ms"),
                Map.of(
                        "properties",
                        properties,
                        "encoding",
                        "base64",
                        "body",
                        Base64.getEncoder().encodeToString(body)));
    }

    public JobResult cancelJob(String key) {
        return changeJob("/cancel?job=" + RestConnection.encode(key), Map.of());
    }

    private JobResult changeJob(String pathEnd, Map<String, ?> body) {
        JsonObject response =
                connection.post("/topics/" + RestConnection.encode(topic) + "/keyed-jobs" + pathEnd, body);
        return JobResult.valueOf(
                response.text("result", "").toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    private static Optional<String> text(JsonObject json, String name) {
        return Optional.of(json.text(name, "")).filter(value -> !value.isEmpty());
    }

    private static int number(JsonObject json) {
        return (int) json.number("partitionNumber", NumberedPartition.UNKNOWN);
    }

    /** Lets a new group start at the end. Over HTTP, it would start at the oldest message. */
    public void skipExisting(String shownGroup) {
        String group = NameEscaping.escapeGroup(shownGroup);
        if (AdminException.ifFound(() -> admin.topics().get(topic)).isEmpty()) {
            return;
        }
        var end = new OffsetAdmin.Target(topic, null, OffsetAdmin.Edge.LATEST, null, null);
        Optional<OffsetAdmin.Reset> preview =
                AdminException.ifFound(() -> admin.offsets().preview(group, end));
        if (preview.isEmpty()) {
            var _ = admin.groups().put(group, GroupAdmin.Change.NONE);
        }
        if (preview.stream().flatMap(reset -> reset.partitions().stream()).allMatch(each -> each.from() == null)) {
            var _ = admin.offsets().reset(group, end);
        }
    }

    /** Returns null if there is no message, or no topic yet. May return before the timeout. */
    public @Nullable Leased take(String group, Filter filter, Duration lease, Duration timeout) {
        String path = "/groups/%s/take?encoding=base64&lease=%sms&wait=%sms&topic=%s&tag=%s"
                .formatted(
                        RestConnection.encode(NameEscaping.escapeGroup(group)),
                        lease.toMillis(),
                        Math.min(timeout.toMillis(), WAIT_MAX.toMillis()),
                        RestConnection.encode(topic),
                        RestConnection.encode(filter.expression()));
        try {
            List<JsonObject> items = connection.post(path, Map.of()).objects("items");
            return items.isEmpty()
                    ? null
                    : new Leased(
                            items.get(0).text("lease", ""), view(items.get(0).object("message")));
        } catch (InvalidRequestException rejected) {
            if (!(rejected.getCause() instanceof AdminException missing
                    && missing.code().equals("unknown-topic"))) {
                throw rejected;
            }
            LockSupport.parkNanos(WAIT_MAX.toNanos());
            return null;
        }
    }

    private static MessageView view(JsonObject message) {
        Map<String, String> properties = new LinkedHashMap<>();
        message.object("properties").toMap().forEach((name, value) -> properties.put(name, value.toString()));
        Map.of("id", PropertyNames.UNIQUE_KEY, "key", PropertyNames.KEYS, "tag", PropertyNames.TAGS)
                .forEach((field, name) -> properties.putIfAbsent(name, message.text(field, "")));
        properties.values().removeIf(String::isEmpty);
        byte[] body = Base64.getDecoder().decode(message.text("body", ""));
        return new MessageView(
                message.text("id", ""),
                message.text("offsetId", ""),
                NameEscaping.unescape(message.text("topic", "")),
                (int) message.number("partition", 0),
                message.number("offset", 0),
                properties.get(PropertyNames.KEYS),
                properties.get(PropertyNames.TAGS),
                Instant.parse(message.text("sent", "")),
                Instant.parse(message.text("stored", "")),
                "",
                (int) message.number("attempts", 0),
                properties,
                body.length,
                body,
                false,
                null,
                number(message));
    }

    /** Acknowledges a message, or gives it back to its group. */
    public void settle(Leased message, boolean isConsumed) {
        var _ = connection.post(
                "/leases/" + RestConnection.encode(message.lease())
                        + (isConsumed ? "/acknowledge" : "/give-back?delay=0s"),
                Map.of());
    }
}
