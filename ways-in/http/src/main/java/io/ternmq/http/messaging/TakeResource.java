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

/** Receives by HTTP: messages are taken by lease, and acknowledged, given back or kept one by one. */
public final class TakeResource {
    private static final String LEASE = Call.BASE + "/leases/{lease}";
    private static final String PROTOCOL = "http";
    private static final int COUNT_MAX = 32;
    private static final int BYTES_MAX = 4 * 1024 * 1024;
    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration LEASE_MAX = Duration.ofHours(12);
    private static final Duration LEASE_DEFAULT = Duration.ofSeconds(60);
    private static final Parameter<String> TOPIC =
            Parameter.text("topic", "From which topic.").required();
    private static final Parameter<Integer> COUNT =
            Parameter.number("count", 1, COUNT_MAX, "So many messages at most; 1 when it is not given.");
    private static final Parameter<Duration> WAIT =
            Parameter.duration("wait", WAIT_MAX, "How long to wait for a message; not at all when it is not given.");
    private static final Parameter<Duration> FOR = Parameter.duration(
            "lease",
            LEASE_MAX,
            "How long others do not get the messages, unless they are given back; 60s when it is not given.");
    private static final Parameter<String> TAGS = Parameter.text(
            "tag", "Only messages with one of these tags, with || between; not with sql. The group skips the others.");
    private static final Parameter<String> SQL = Parameter.text(
            "sql", "Only messages whose properties meet this SQL92 expression. The others are done for the group.");
    private static final Parameter<BodyText.Encoding> ENCODING = Parameter.oneOf(
            "encoding", BodyText.Encoding.class, "How bodies are written: text when they are, else base64.");
    private static final Parameter<Duration> DELAY = Parameter.duration(
            "delay", LEASE_MAX, "After which time the message is given again; at once when it is not given.");

    private final Receiving receiving;
    private final ConsumerRules rules;
    private final Pollers pollers;

    /**
     * @param receiving delivers the messages
     * @param rules know whether a group is ordered
     * @param pollers lists the consumers as members of their groups
     */
    public TakeResource(Receiving receiving, ConsumerRules rules, Pollers pollers) {
        this.rules = rules;
        this.pollers = pollers;
        this.receiving = receiving;
    }

    /**
     * A lease that goes on.
     *
     * @param lease names it from now on; the old name is worth nothing any more
     * @param until when others may get the message
     */
    public record ExtendedLease(String lease, Instant until) {}

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(
                Operation.post(
                                Call.BASE + "/groups/{group}/take",
                                "Takes messages for a group. Nobody else of the group gets them while the lease lasts;"
                                        + " what is not acknowledged by then is given again.")
                        .with(TOPIC, COUNT, WAIT, FOR, TAGS, SQL, ENCODING)
                        .needs(Needed.LOGIN)
                        .answers(Shape.list(TakenAnswer.TakenMessage.class), this::take),
                Operation.post(LEASE + "/acknowledge", "The message is done.")
                        .needs(Needed.LOGIN)
                        .answers(Shape.NOTHING, call -> settle(call, Settlement.DONE, done -> call.done())),
                Operation.post(
                                LEASE + "/give-back",
                                "The message could not be handled: it is given to the group again, and becomes a dead"
                                        + " letter once that happened too often.")
                        .with(DELAY)
                        .needs(Needed.LOGIN)
                        .answers(Shape.NOTHING, this::giveBack),
                Operation.post(LEASE + "/extend", "Keeps the message for longer, from now on.")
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
                    Problem.of(400, "invalid", "The request is wrong", Objects.requireNonNull(subscription.problem())));
        }
        long leaseMs = Math.max(1, call.get(FOR, LEASE_DEFAULT).toMillis());
        String group = call.path("group");
        int count = call.get(COUNT, 1);
        long waitMs = call.get(WAIT, Duration.ZERO).toMillis();
        TakenAnswer answer = new TakenAnswer(call, group, leaseMs, call.get(ENCODING));
        call.requireParametersRead();
        var unused =
                receiving.check(call.client(), group, topic, Take.ANY_QUEUE); // before a group is created or joined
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

    /** Requests of one consumer come over changing connections, so it is known by its user and host. */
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
                    "The lease is over",
                    answer == LeaseAnswer.TOO_LATE
                            ? "the message was acknowledged, given to somebody else, or its lease was extended since"
                            : "the group has no such message"));
        }
        return answer == LeaseAnswer.DONE;
    }
}
