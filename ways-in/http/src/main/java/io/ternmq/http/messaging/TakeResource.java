package io.ternmq.http.messaging;

import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LaneMember;
import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.member.Pollers;
import io.ternmq.broker.member.Subscription;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Take;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** REST resource for receiving: messages are leased, then individually acknowledged, nacked or extended. */
public final class TakeResource {
    private static final String LEASE = Call.BASE + "/leases/{lease}";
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
    private static final Parameter<Duration> FOR = Parameter.duration(
            "lease",
            LEASE_MAX,
            "How long the messages stay invisible to other consumers, unless they are given back; 60s" + " by default.");
    private static final Parameter<String> TAGS = Parameter.text(
            "tag", "Only messages with one of these tags, separated by ||; cannot be combined with sql. The " + "group skips the others.");
    private static final Parameter<String> SQL = Parameter.text(
            "sql", "Only messages whose properties match this SQL92 expression. The group skips the others.");
    private static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding", BodyText.Encoding.class, "The body encoding. By default text for text bodies, otherwise base64.");
    private static final Parameter<Duration> DELAY = Parameter.duration(
            "delay", LEASE_MAX, "The delay before redelivery; none by default.");

    private final Receiving receiving;
    private final ConsumerRules rules;
    private final Pollers pollers;

    /** @param pollers lists HTTP consumers as members of their groups */
    public TakeResource(Receiving receiving, ConsumerRules rules, Pollers pollers) {
        this.rules = rules;
        this.pollers = pollers;
        this.receiving = receiving;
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
                                Call.BASE + "/groups/{group}/take",
                                "Receives messages for a group. They are invisible to the rest of the group during the " + "lease, and are redelivered unless acknowledged in time.")
                        .with(TOPIC, COUNT, WAIT, FOR, TAGS, SQL, ENCODING)
                        .needs(Needed.LOGIN)
                        .answers(Shape.list(TakenAnswer.TakenMessage.class), this::take),
                Operation.post(LEASE + "/acknowledge", "Acknowledges a message.")
                        .needs(Needed.LOGIN)
                        .answers(Shape.NOTHING, call -> settle(call, Settlement.DONE, done -> call.done())),
                Operation.post(
                                LEASE + "/give-back",
                                "Gives a message back (nack). It is redelivered to the group, and dead-lettered once its " + "retries are exhausted.")
                        .with(DELAY)
                        .needs(Needed.LOGIN)
                        .answers(Shape.NOTHING, this::giveBack),
                Operation.post(LEASE + "/extend", "Extends a message's lease, counted from now.")
                        .with(FOR)
                        .needs(Needed.LOGIN)
                        .answers(Shape.of(ExtendedLease.class), this::extend));
    }

    private void take(Call call) {
        String topic = call.require(TOPIC);
        String sql = call.get(SQL);
        Subscription subscription = Subscription.parse(
                topic,
                sql == null ? Subscription.TYPE_TAG : Subscription.TYPE_SQL,
                sql == null ? call.get(TAGS, Subscription.EVERYTHING) : sql,
                0);
        if (subscription.problem() != null) {
            throw new ProblemException(
                    Problem.of(400, "invalid", "Invalid request", Objects.requireNonNull(subscription.problem())));
        }
        long leaseMs = Math.max(1, call.get(FOR, LEASE_DEFAULT).toMillis());
        String group = call.path("group");
        int count = call.get(COUNT, 1);
        long waitMs = call.get(WAIT, Duration.ZERO).toMillis();
        TakenAnswer answer = new TakenAnswer(call, group, leaseMs, call.get(ENCODING));
        call.requireParametersRead();
        var unused =
                receiving.check(call.client(), group, topic, Take.ANY_QUEUE); // validate before a group is created or joined
        Take take = new Take(
                group,
                topic,
                Take.ANY_QUEUE,
                subscription,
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
        pollers.seen(poller(call, group), waitMs);
        receiving.take(call.client(), take, answer);
    }

    /** Identifies a consumer by user and host, because its requests arrive over changing connections. */
    private static Pollers.Poller poller(Call call, String group) {
        String ip = call.origin().ip();
        return new Pollers.Poller(group, (call.who().isEmpty() ? PROTOCOL : call.who()) + "@" + ip, ip, PROTOCOL);
    }

    private void giveBack(Call call) {
        long delayMs = Math.max(1, call.get(DELAY, Duration.ZERO).toMillis());
        settle(call, new Settlement.Retried(delayMs, 0), done -> call.done());
    }

    private void extend(Call call) {
        LeaseHandle lease = LeaseText.read(call.path("lease"));
        long leaseMs = Math.max(1, call.get(FOR, LEASE_DEFAULT).toMillis());
        settle(
                call,
                new Settlement.Extended(leaseMs),
                changed -> call.json(new ExtendedLease(
                        LeaseText.of(lease.queue(), lease.offsets()[0], changed.popTimeMs()),
                        Instant.ofEpochMilli(changed.popTimeMs() + leaseMs))));
    }

    private void settle(Call call, Settlement how, Consumer<ChangedLease> next) {
        LeaseHandle lease = LeaseText.read(call.path("lease"));
        receiving.settling().settle(call.client(), lease, how, call.then(changed -> {
            if (isDone(call, changed.answer())) {
                pollers.seen(poller(call, lease.queue().group()), 0);
                next.accept(changed);
            }
        }));
    }

    private static boolean isDone(Call call, LeaseAnswer answer) {
        if (answer != LeaseAnswer.DONE) {
            call.problem(Problem.of(
                    answer == LeaseAnswer.TOO_LATE ? 409 : 404,
                    "lease-over",
                    "The lease has ended",
                    answer == LeaseAnswer.TOO_LATE
                            ? "the message has since been acknowledged or redelivered, or its lease was extended"
                            : "the group has no such message"));
        }
        return answer == LeaseAnswer.DONE;
    }
}
