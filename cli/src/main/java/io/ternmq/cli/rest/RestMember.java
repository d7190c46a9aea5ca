package io.ternmq.cli.rest;

import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.StartAt;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.cli.client.OutageReporter;
import io.ternmq.cli.client.QueueAccess;
import io.ternmq.client.json.JsonObject;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** A group member that leases one message at a time over HTTP. Not thread-safe. */
final class RestMember implements QueueAccess.Member {

    /** The maximum long-poll time. It is short, so that {@link #wakeUp} need not interrupt a poll. */
    static final Duration WAIT_MAX = Duration.ofMillis(500);

    /** The lease duration. A message is redelivered if the next program in the pipe has not read it by then. */
    private static final String LEASE = "5m";

    private final RestConnection connection;
    private final QueueAccess.Subscription subscription;
    private final Consumer<String> notices;
    private final OutageReporter outageReporter;
    private @Nullable String lease;

    RestMember(
            RestConnection connection,
            QueueAccess.Subscription subscription,
            Consumer<String> notices,
            NanoClock nanoClock) {
        this.connection = connection;
        this.subscription = subscription;
        this.notices = notices;
        this.outageReporter = new OutageReporter(notices, nanoClock);
    }

    /** Over HTTP, a new group starts at the oldest message. To start at the latest, its offsets are reset first. */
    @Override
    public void join() {
        ServerAdmin admin = connection.admin();
        String group = subscription.group();
        if (subscription.startAt() == StartAt.EARLIEST
                || AdminException.ifFound(() -> admin.topics().get(subscription.topic()))
                        .isEmpty()) {
            return;
        }
        var end = new OffsetAdmin.Target(subscription.topic(), null, OffsetAdmin.Edge.LATEST, null, null);
        Optional<OffsetAdmin.Reset> preview =
                AdminException.ifFound(() -> admin.offsets().preview(group, end));
        if (preview.isEmpty()) {
            GroupView unused = admin.groups().put(group, GroupAdmin.Change.NONE);
        }
        if (preview.stream().flatMap(reset -> reset.partitions().stream()).allMatch(each -> each.from() == null)) {
            OffsetAdmin.Reset unused = admin.offsets().reset(group, end);
        }
    }

    @Override
    public @Nullable MessageDetails next(Duration timeout) {
        acknowledge();
        try {
            List<JsonObject> items =
                    connection.post(takePath(timeout), Map.of()).objects("items");
            outageReporter.onSuccess();
            if (items.isEmpty()) {
                return null;
            }
            lease = items.get(0).text("lease", "");
            return details(items.get(0).object("message"));
        } catch (UnavailableException | OutcomeUnknownException unavailable) {
            outageReporter.onFailure(String.valueOf(unavailable.getMessage()));
        } catch (InvalidRequestException rejected) {
            if (!(rejected.getCause() instanceof AdminException missing
                    && missing.code().equals("unknown-topic"))) {
                throw rejected;
            }
        }
        LockSupport.parkNanos(WAIT_MAX.toNanos());
        return null;
    }

    private String takePath(Duration timeout) {
        return "/groups/%s/take?encoding=base64&lease=%s&wait=%sms&topic=%s&tag=%s"
                .formatted(
                        RestConnection.encode(subscription.group()),
                        LEASE,
                        Math.min(timeout.toMillis(), WAIT_MAX.toMillis()),
                        RestConnection.encode(subscription.topic()),
                        RestConnection.encode(subscription.filter().expression()));
    }

    private static MessageDetails details(JsonObject message) {
        Map<String, String> properties = new LinkedHashMap<>();
        message.object("properties").toMap().forEach((name, value) -> properties.put(name, value.toString()));
        Map.of("id", PropertyNames.UNIQUE_KEY, "key", PropertyNames.KEYS, "tag", PropertyNames.TAGS)
                .forEach((field, name) -> properties.putIfAbsent(name, message.text(field, "")));
        properties.values().removeIf(String::isEmpty);
        return new MessageDetails(
                message.text("topic", ""),
                (int) message.number("partition", 0),
                message.number("offset", 0),
                message.text("offsetId", ""),
                Instant.parse(message.text("sent", "")).toEpochMilli(),
                Instant.parse(message.text("stored", "")).toEpochMilli(),
                (int) message.number("attempts", 0),
                properties,
                Base64.getDecoder().decode(message.text("body", "")),
                (int) message.number("partitionNumber", NumberedPartition.UNKNOWN));
    }

    @Override
    public void acknowledge() {
        settle("acknowledge");
    }

    private void settle(String how) {
        String held = lease;
        lease = null;
        try {
            if (held != null) {
                JsonObject unused = connection.post("/leases/" + RestConnection.encode(held) + "/" + how, Map.of());
            }
        } catch (TernMQException failure) {
            notices.accept("a message may be redelivered after " + LEASE + ": " + failure.getMessage());
        }
    }

    @Override
    public void wakeUp() {
        // a wait ends within WAIT_MAX anyway
    }

    @Override
    public void close() {
        settle("give-back");
    }
}
