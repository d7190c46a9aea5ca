package io.ternmq.http.messaging;

import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.member.Pollers;
import io.ternmq.broker.member.TopicSubscription;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.shard.lease.ChangedLease;
import io.ternmq.shard.lease.LaneMember;
import io.ternmq.shard.lease.LeaseHandle;
import io.ternmq.shard.lease.LeaseStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** REST resource for receiving: messages are leased, then individually acknowledged, nacked or extended. */
public final class ReceiveResource {
    private static final String LEASE = HttpCall.BASE + "/leases/{lease}";
    private static final String PROTOCOL = "http";
    private static final int COUNT_MAX = 32;
    private static final int BYTES_MAX = 4 * 1024 * 1024;
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration LEASE_MAX = Duration.ofHours(12);
    private static final Duration LEASE_DEFAULT = Duration.ofSeconds(60);
    private static final Parameter<String> TOPIC =
            Parameter.text("topic", "The topic to receive from.").required();
    private static final Parameter<Integer> COUNT =
            Parameter.number("count", 1, COUNT_MAX, "Maximum number of messages; 1 by default.");
    private static final Parameter<Duration> WAIT =
            Parameter.duration("wait", WAIT_MAX, "How long to wait for a message; no waiting by default.");
    private static final Parameter<Duration> LEASE_DURATION = Parameter.duration(
            "lease",
            LEASE_MAX,
            "How long the messages stay invisible to other consumers, unless they are given back; 60s"
                    + " by default.");
    private static final Parameter<String> TAGS = Parameter.text(
            "tag",
            "Only messages with one of these tags, separated by ||; cannot be combined with sql. The "
                    + "group skips the others.");
    private static final Parameter<String> SQL = Parameter.text(
            "sql", "Only messages whose properties match this SQL92 expression. The group skips the others.");
    private static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding",
            BodyText.Encoding.class,
            "The body encoding. By default text for text bodies, otherwise base64.");
    private static final Parameter<Duration> DELAY =
            Parameter.duration("delay", LEASE_MAX, "The delay before redelivery; none by default.");

    private final ConsumeService consumeService;
    private final ConsumerRules rules;
    private final Pollers pollers;

    /** @param pollers lists HTTP consumers as members of their groups */
    public ReceiveResource(ConsumeService consumeService, ConsumerRules rules, Pollers pollers) {
        this.rules = rules;
        this.pollers = pollers;
        this.consumeService = consumeService;
    }

    /**
     * An extended lease.
     *
     * @param lease the new lease, which invalidates the old one
     * @param until when the message becomes visible again
     */
    public record ExtendedLease(String lease, Instant until) {}

    public List<Operation> operations() {
        return List.of(
                Operation.post(
                                HttpCall.BASE + "/groups/{group}/take",
                                "Receives messages for a group. They are invisible to the rest of the group during the "
                                        + "lease, and are redelivered unless acknowledged in time.")
                        .with(TOPIC, COUNT, WAIT, LEASE_DURATION, TAGS, SQL, ENCODING)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.list(ReceiveResponseBuilder.TakenMessage.class), this::receive),
                Operation.post(LEASE + "/acknowledge", "Acknowledges a message.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.NOTHING,
                                httpCall -> settle(httpCall, Settlement.ACKNOWLEDGED, done -> httpCall.noContent())),
                Operation.post(
                                LEASE + "/give-back",
                                "Gives a message back (nack). It is redelivered to the group, and dead-lettered once its "
                                        + "retries are exhausted.")
                        .with(DELAY)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.NOTHING, this::nack),
                Operation.post(LEASE + "/extend", "Extends a message's lease, counted from now.")
                        .with(LEASE_DURATION)
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.of(ExtendedLease.class), this::extend));
    }

    private void receive(HttpCall httpCall) {
        String topic = httpCall.require(TOPIC);
        String sql = httpCall.get(SQL);
        TopicSubscription topicSubscription = TopicSubscription.parse(
                topic,
                sql == null ? TopicSubscription.TYPE_TAG : TopicSubscription.TYPE_SQL,
                sql == null ? httpCall.get(TAGS, TopicSubscription.EVERYTHING) : sql,
                0);
        if (topicSubscription.problem() != null) {
            throw new ProblemException(
                    Problem.of(400, "invalid", "Invalid request", Objects.requireNonNull(topicSubscription.problem())));
        }
        long leaseMs = Math.max(1, httpCall.get(LEASE_DURATION, LEASE_DEFAULT).toMillis());
        String group = httpCall.path("group");
        int count = httpCall.get(COUNT, 1);
        long waitMs = httpCall.get(WAIT, Duration.ZERO).toMillis();
        ReceiveResponseBuilder result = new ReceiveResponseBuilder(httpCall, group, leaseMs, httpCall.get(ENCODING));
        httpCall.requireParametersRead();
        var unused = consumeService.check(
                httpCall.client(),
                group,
                topic,
                LeaseRequest.ANY_QUEUE); // validate before a group is created or joined
        LeaseRequest leaseRequest = new LeaseRequest(
                group,
                topic,
                LeaseRequest.ANY_QUEUE,
                topicSubscription,
                true,
                rules.group(group).ordered(),
                true,
                false,
                count,
                BYTES_MAX,
                leaseMs,
                waitMs,
                LaneMember.BASE,
                null,
                null);
        pollers.seen(poller(httpCall, group), waitMs);
        consumeService.receive(httpCall.client(), leaseRequest, result);
    }

    /** Identifies a consumer by user and host, because its requests arrive over changing connections. */
    private static Pollers.Poller poller(HttpCall httpCall, String group) {
        String ip = httpCall.origin().ip();
        return new Pollers.Poller(
                group, (httpCall.callerName().isEmpty() ? PROTOCOL : httpCall.callerName()) + "@" + ip, ip, PROTOCOL);
    }

    private void nack(HttpCall httpCall) {
        long delayMs = Math.max(1, httpCall.get(DELAY, Duration.ZERO).toMillis());
        settle(httpCall, new Settlement.Retried(delayMs, 0), done -> httpCall.noContent());
    }

    private void extend(HttpCall httpCall) {
        LeaseHandle lease = LeaseText.read(httpCall.path("lease"));
        long leaseMs = Math.max(1, httpCall.get(LEASE_DURATION, LEASE_DEFAULT).toMillis());
        settle(
                httpCall,
                new Settlement.Extended(leaseMs),
                changed -> httpCall.json(new ExtendedLease(
                        LeaseText.of(lease.queue(), lease.offsets()[0], changed.popTimeMs()),
                        Instant.ofEpochMilli(changed.popTimeMs() + leaseMs))));
    }

    private void settle(HttpCall httpCall, Settlement settlement, Consumer<ChangedLease> next) {
        LeaseHandle lease = LeaseText.read(httpCall.path("lease"));
        consumeService.settlements().settle(httpCall.client(), lease, settlement, httpCall.then(changed -> {
            if (checkSettled(httpCall, changed.status())) {
                pollers.seen(poller(httpCall, lease.queue().group()), 0);
                next.accept(changed);
            }
        }));
    }

    private static boolean checkSettled(HttpCall httpCall, LeaseStatus result) {
        if (result != LeaseStatus.DONE) {
            httpCall.problem(Problem.of(
                    result == LeaseStatus.TOO_LATE ? 409 : 404,
                    "lease-over",
                    "The lease has ended",
                    result == LeaseStatus.TOO_LATE
                            ? "the message has since been acknowledged or redelivered, or its lease was extended"
                            : "the group has no such message"));
        }
        return result == LeaseStatus.DONE;
    }
}
