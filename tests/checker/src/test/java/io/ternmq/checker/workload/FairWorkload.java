package io.ternmq.checker.workload;

import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.Subscriber;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Consumes in a group that is fair by region, with more receivers than a region may use, and records their leases. */
record FairWorkload(Actor actor, TernMQ mq, Member member) {
    private static final int CONCURRENCY = 2;
    private static final int RECEIVERS = 2;
    private static final Duration HOLDING = Duration.ofMillis(100);

    void start() {
        configure();
        for (int i = 0; i < RECEIVERS; i++) {
            Receiver receiver = Loop.untilResult(
                    member.group(),
                    () -> mq.receiver(member.group(), member.topic()).open());
            Loop.forever(member.group(), () -> step(receiver));
        }
    }

    private void configure() {
        Loop.untilDone(
                member.group(),
                () -> mq.admin()
                        .configureGroup(
                                member.group(),
                                group -> group.fairBy(Field.REGION.property()).concurrencyPerKey(CONCURRENCY)));
        actor.recorder()
                .record(actor.operation(Type.LIMIT_KEYS).group(member.group()).value(CONCURRENCY));
    }

    private void step(Receiver receiver) {
        long requestedMicros = Time.nowMicros();
        List<Lease> leases = receiver.receive(8, JavaClient.LEASE, Duration.ofSeconds(1));
        long receivedMicros = Time.nowMicros();
        Time.letPass(leases.isEmpty() ? Duration.ZERO : HOLDING);
        for (Lease lease : leases) {
            // With several shards, an earlier call may have taken the lease.
            Duration age = JavaClient.LEASE.minus(Duration.between(Instant.now(), lease.deadline()));
            long leasedMicros = Math.min(requestedMicros, Time.nowMicros() - Time.micros(age));
            Subscriber.Delivery delivery = JavaClient.delivery(lease.message(), leasedMicros);
            actor.recorder().record(holdOf(delivery).value(receivedMicros - leasedMicros), Outcome.OK, receivedMicros);
            if (member.handle(delivery) == Outcome.OK) {
                member.acknowledge(delivery, lease::ack);
            } else {
                lease.nack(Subscriber.RETRY_DELAY);
            }
        }
    }

    private Operation.Builder holdOf(Subscriber.Delivery delivery) {
        return actor.operation(Type.HOLD)
                .topic(member.topic())
                .group(member.group())
                .id(Payload.of(delivery.body()).id())
                .key(delivery.fields().getOrDefault(Field.REGION, ""))
                .at(delivery.partition(), delivery.offset());
    }
}
