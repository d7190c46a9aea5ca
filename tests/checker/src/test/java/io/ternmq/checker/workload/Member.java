package io.ternmq.checker.workload;

import io.ternmq.checker.client.Subscriber;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A consumer that follows the plan in each message, and abandons a few leases if the client shows them. */
final class Member implements Subscriber {
    private static final int ABANDON_ONE_IN = 10;

    private final String process;
    private final Recorder recorder;
    private final Group group;
    private final String lane;
    private final boolean abandons;
    private final Set<String> refusedOnce = ConcurrentHashMap.newKeySet();

    /** A consumer group. */
    record Group(String name, String topic, int attempts, Set<Trait> traits, Map<Field, String> filter) {
        Group(String name, String topic, int attempts, Set<Trait> traits) {
            this(name, topic, attempts, traits, Map.of());
        }
    }

    /** @param lease zero if the client renews leases */
    Member(String process, Recorder recorder, Group group, Duration lease) {
        this(process, recorder, group, lease, "");
    }

    Member(String process, Recorder recorder, Group group, Duration lease, String lane) {
        this.lane = lane;
        this.process = process;
        this.recorder = recorder;
        this.group = group;
        this.abandons = !lease.isZero() && group.topic().equals(Topics.PLAIN);
        recorder.record(operation(Type.SUBSCRIBE)
                .key(Trait.key(group.traits()))
                .fields(group.filter())
                .value(Time.micros(lease)));
    }

    private Operation.Builder operation(Type type) {
        return Operation.of(process, type).topic(group.topic()).group(group.name());
    }

    private Operation.Builder operation(Type type, Payload payload, Delivery delivery) {
        return operation(type).id(payload.id()).at(delivery.partition(), delivery.offset());
    }

    @Override
    public String group() {
        return group.name();
    }

    @Override
    public String topic() {
        return group.topic();
    }

    @Override
    public boolean isOrdered() {
        return group.traits().contains(Trait.ORDERED);
    }

    @Override
    public Map<Field, String> filter() {
        return group.filter();
    }

    @Override
    public String lane() {
        return lane;
    }

    @Override
    public int attempts() {
        return group.attempts();
    }

    @Override
    public Outcome handle(Delivery delivery) {
        Payload payload = Payload.of(delivery.body());
        Outcome outcome = outcome(payload);
        recorder.record(
                operation(Type.DELIVER, payload, delivery).key(lane).fields(delivery.fields()),
                outcome,
                delivery.requestedMicros());
        return outcome;
    }

    private Outcome outcome(Payload payload) {
        if (payload.plan() == Payload.Plan.FAIL_ALWAYS
                || (payload.plan() == Payload.Plan.FAIL_ONCE
                        && !group.traits().contains(Trait.WITHOUT_RETRIES)
                        && refusedOnce.add(payload.id()))) {
            return Outcome.FAILED;
        }
        boolean isAbandoned =
                abandons && payload.id().hashCode() % ABANDON_ONE_IN == 0 && refusedOnce.add(payload.id());
        return isAbandoned ? Outcome.UNKNOWN : Outcome.OK;
    }

    @Override
    public void acknowledge(Delivery delivery, Acknowledgement acknowledgement) {
        Recorder.Call call = recorder.invoke(operation(Type.ACK, Payload.of(delivery.body()), delivery));
        try {
            acknowledgement.send();
        } catch (Exception e) {
            call.complete(Outcome.UNKNOWN, e);
            // Gives up the rest of the batch, whose acknowledgements would each wait for a timeout.
            throw new IllegalStateException(e);
        }
        call.complete(Outcome.OK);
    }
}
