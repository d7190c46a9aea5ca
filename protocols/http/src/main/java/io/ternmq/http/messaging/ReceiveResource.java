package io.ternmq.http.messaging;

import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.node.messaging.PollingMember;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.member.TopicSubscription;
import io.ternmq.protocol.receive.LeaseStatus;
import io.ternmq.protocol.receive.Settlement;
import io.ternmq.protocol.request.Callback;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** REST resource for receiving: messages are leased, then acknowledged, nacked or extended. */
public final class ReceiveResource {
    private static final String LEASE = HttpCall.BASE + "/leases/{lease}";
    private static final int REASON_CHARS_MAX = 300;
    private static final int COUNT_MAX = Profile.HTTP.leaseCountMax();
    private static final Duration WAIT_MAX = Duration.ofMillis(Profile.HTTP.waitMsMax());
    private static final Duration LEASE_MAX = Duration.ofMillis(Receive.LEASE_MS_MAX);
    private static final Duration LEASE_DEFAULT = Duration.ofMillis(Receive.LEASE_MS_DEFAULT);

    private static final Parameter<String> TOPIC =
            Parameter.filter("topic", "The topic to receive from.").required();
    private static final Parameter<Integer> COUNT =
            Parameter.number("count", 1, COUNT_MAX, "Maximum number of messages; 1 by default.");
    private static final Parameter<Duration> WAIT =
            Parameter.duration("wait", WAIT_MAX, "How long to wait for a message; no waiting by default.");
    private static final Parameter<Duration> LEASE_DURATION = Parameter.duration(
            "lease",
            LEASE_MAX,
            "How long the messages stay invisible to other consumers, unless they are given back; 60s"
                    + " by default.");
    private static final Parameter<String> TAGS = Parameter.filter(
            "tag",
            "Only messages with one of these tags, separated by ||; cannot be combined with sql. The "
                    + "group skips the others.");
    private static final Parameter<String> SQL = Parameter.filter(
            "sql", "Only messages whose properties match this SQL92 expression. The group skips the others.");
    private static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding",
            BodyText.Encoding.class,
            "The body encoding. By default text for text bodies, otherwise base64.");
    private static final Parameter<Duration> DELAY = Parameter.duration(
            "delay", LEASE_MAX, "The delay before redelivery; by default, the group's retry delay for this attempt.");
    private static final Parameter<String> REASON =
            Parameter.text("reason", "Why the message has failed. A dead letter keeps the start of it as its error.");

    private final HttpMessaging messaging;
    private final ShardNames shards;

    public ReceiveResource(HttpMessaging messaging) {
        this.messaging = messaging;
        this.shards = new ShardNames(messaging);
    }

    public record TakenMessage(String lease, Instant until, int attempt, MessageJson message) {}

    public record ExtendedLease(String lease, Instant until) {}

    /**
     * @param action acknowledge, which is the default, give-back, dead-letter or extend
     * @param delay for give-back
     * @param reason for give-back and dead-letter
     * @param duration for extend
     */
    public record LeaseAction(
            @Nullable String lease,
            @Nullable String action,
            @Nullable String delay,
            @Nullable String reason,
            @Nullable String duration) {}

    public record LeaseActions(@Nullable List<LeaseAction> items) {}

    public record FailedLease(String lease, Problem problem) {}

    public record SettledLeases(int settled, List<FailedLease> failed) {}

    public List<Operation> operations() {
        return List.of(
                Operation.post(
                                HttpCall.BASE + "/groups/{group}/take",
                                "Receives messages for a group. They are invisible to the rest of the group during the "
                                        + "lease, and are redelivered unless acknowledged in time.")
                        .with(TOPIC, COUNT, WAIT, LEASE_DURATION, TAGS, SQL, ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.list(TakenMessage.class), this::receive),
                Operation.post(
                                HttpCall.BASE + "/leases/settle",
                                "Settles up to 1,000 leases, each by its action: acknowledge (the default), give-back with a "
                                        + "delay and a reason, dead-letter with a reason, or extend with a duration. Each "
                                        + "succeeds or fails by itself.")
                        .accepts(LeaseActions.class)
                        .requires(RequiredRole.LOGIN)
                        .responds(SettledLeases.class, this::settleAll),
                Operation.post(LEASE + "/acknowledge", "Acknowledges a message.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.NOTHING,
                                call -> settle(call, Settlement.ACKNOWLEDGED, done -> call.noContent())),
                Operation.post(
                                LEASE + "/give-back",
                                "Gives a message back (nack). It is redelivered to the group after a delay, or dead-lettered "
                                        + "after its last attempt.")
                        .with(DELAY, REASON)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, this::nack),
                Operation.post(LEASE + "/dead-letter", "Dead-letters a message at once, without further attempts.")
                        .with(REASON)
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.NOTHING,
                                call -> settle(
                                        call,
                                        new Settlement.DeadLettered(failure(call, call.get(REASON, ""))),
                                        done -> call.noContent())),
                Operation.post(LEASE + "/extend", "Extends a message's lease, counted from now. The lease stays valid.")
                        .with(LEASE_DURATION)
                        .requires(RequiredRole.LOGIN)
                        .responds(ExtendedLease.class, this::extend));
    }

    private void receive(HttpCall call) {
        String topic = NameEscaping.escape(call.require(TOPIC));
        String sql = call.get(SQL);
        TopicSubscription subscription = TopicSubscription.parse(
                topic,
                sql == null ? TopicSubscription.TYPE_TAG : TopicSubscription.TYPE_SQL,
                sql == null ? call.get(TAGS, TopicSubscription.EVERYTHING) : sql,
                0);
        if (subscription.problem() != null) {
            throw new ProblemException(
                    Problem.of(400, "invalid", "Invalid request", Objects.requireNonNull(subscription.problem())));
        }
        var take = new HttpMessaging.Take(
                NameEscaping.escapeGroup(call.path("group")),
                subscription,
                call.get(COUNT, 1),
                call.get(WAIT, Duration.ZERO).toMillis(),
                call.get(LEASE_DURATION, LEASE_DEFAULT).toMillis(),
                member(call),
                shards.selected(call));
        BodyText.Encoding encoding = call.get(ENCODING);
        Callback<HttpMessaging.Taken> callback =
                call.then(received -> respond(call, received, encoding), shards::problem, ReceiveResource::unknown);
        call.onEnd(messaging.receive(call.client(), take, callback));
    }

    private void respond(HttpCall call, HttpMessaging.Taken received, BodyText.@Nullable Encoding encoding) {
        List<TakenMessage> items = received.messages().stream()
                .map(leased -> taken(leased, encoding))
                .toList();
        call.json(Json.withMissing(Map.of("items", items), received.missing()));
    }

    private static TakenMessage taken(HttpMessaging.Leased leased, BodyText.@Nullable Encoding encoding) {
        return new TakenMessage(
                leased.lease(),
                Instant.ofEpochMilli(leased.untilMs()),
                leased.attempt(),
                MessageJson.of(EscapingAdmin.unescaped(leased.message()), encoding));
    }

    static Problem unknown(String detail) {
        return Problem.of(503, "unknown-outcome", "The request may or may not have taken effect", detail);
    }

    /** Identifies a consumer by user and host, because its requests arrive over changing connections. */
    private static PollingMember member(HttpCall call) {
        String ip = call.origin().ip();
        return new PollingMember(
                Profile.HTTP, (call.callerName().isEmpty() ? "http" : call.callerName()) + "@" + ip, ip);
    }

    private void nack(HttpCall call) {
        settle(call, retried(call.get(DELAY), failure(call, call.get(REASON, ""))), done -> call.noContent());
    }

    private static Settlement retried(@Nullable Duration delay, String failure) {
        long delayMs = delay == null ? Settlement.Retried.GROUP_DELAY : Math.max(1, delay.toMillis());
        return new Settlement.Retried(delayMs, 0, Settlement.Retried.COUNTED_BY_QUEUE, failure);
    }

    private static Settlement extended(@Nullable Duration duration) {
        return new Settlement.Extended(
                Math.max(1, Objects.requireNonNullElse(duration, LEASE_DEFAULT).toMillis()), true);
    }

    /** A malformed item rejects the whole request, before any lease is settled. */
    private void settleAll(HttpCall call) {
        List<LeaseAction> items =
                Objects.requireNonNullElse(call.body(LeaseActions.class).items(), List.of());
        if (items.size() > COUNT_MAX) {
            throw ProblemException.invalid("items", items.size() + " leases", "at most " + COUNT_MAX);
        }
        List<BulkSettlement.Item> parsed = items.stream()
                .map(item -> new BulkSettlement.Item(
                        Problem.require("lease", item.lease(), "the lease of a received message"),
                        settlement(call, item)))
                .toList();
        new BulkSettlement(messaging, call, member(call), parsed).start();
    }

    private static Settlement settlement(HttpCall call, LeaseAction item) {
        String action = Objects.requireNonNullElse(item.action(), "acknowledge");
        String failure = item.reason() == null ? "" : failure(call, item.reason());
        Settlement settlement = switch (action) {
            case "acknowledge" -> Settlement.ACKNOWLEDGED;
            case "give-back" -> retried(duration("delay", item.delay()), failure);
            case "dead-letter" -> new Settlement.DeadLettered(failure);
            case "extend" -> extended(duration("duration", item.duration()));
            default ->
                throw ProblemException.invalid("action", action, "acknowledge, give-back, dead-letter or extend");
        };
        requireAbsent("delay", item.delay(), action, "give-back");
        requireAbsent("reason", item.reason(), action, "give-back", "dead-letter");
        requireAbsent("duration", item.duration(), action, "extend");
        return settlement;
    }

    /** A worker that gives a reason but forgets the action must not acknowledge its failed message. */
    private static void requireAbsent(String field, @Nullable String value, String action, String... usedBy) {
        if (value != null && !List.of(usedBy).contains(action)) {
            throw ProblemException.invalid(field, value, "only with the action " + String.join(" or ", usedBy));
        }
    }

    private static @Nullable Duration duration(String field, @Nullable String text) {
        String expected = "a duration such as 90s, at most " + DurationText.formatField(LEASE_MAX.toMillis());
        Duration duration = text == null ? null : DurationText.require(field, text, expected);
        if (text != null && duration != null && duration.compareTo(LEASE_MAX) > 0) {
            throw ProblemException.invalid(field, text, expected);
        }
        return duration;
    }

    /** Begins with the consumer's name, as the reports of the Java client do. */
    private static String failure(HttpCall call, String reason) {
        String line = (member(call).clientId() + ": " + reason).replaceAll("\\p{Cc}", " ");
        int end = line.offsetByCodePoints(0, Math.min(REASON_CHARS_MAX, line.codePointCount(0, line.length())));
        return reason.isBlank() ? "" : line.substring(0, end);
    }

    private void extend(HttpCall call) {
        settle(
                call,
                extended(call.get(LEASE_DURATION)),
                extended -> call.json(new ExtendedLease(extended.lease(), Instant.ofEpochMilli(extended.untilMs()))));
    }

    /** @param next receives the updated lease if the acknowledgement, nack or extension succeeds */
    private void settle(HttpCall call, Settlement settlement, Consumer<HttpMessaging.Settled> next) {
        Consumer<HttpMessaging.Settled> respond = settled -> {
            if (settled.status() == LeaseStatus.DONE) {
                next.accept(settled);
            } else {
                call.problem(leaseOver(settled.status() == LeaseStatus.TOO_LATE));
            }
        };
        messaging.settle(
                call.client(),
                call.path("lease"),
                shards.selected(call).orElse(0),
                settlement,
                member(call),
                call.then(respond, shards::problem, ReceiveResource::unknown));
    }

    static Problem leaseOver(boolean isTooLate) {
        String detail =
                isTooLate ? "the message has since been settled or redelivered" : "the group has no such message";
        return Problem.of(isTooLate ? 409 : 404, "lease-over", "The lease has ended", detail);
    }
}
