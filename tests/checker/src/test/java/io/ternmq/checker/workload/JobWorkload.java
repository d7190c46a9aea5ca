package io.ternmq.checker.workload;

import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.TernMQException;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces, skips and cancels keyed jobs at about their due time. The results are recorded as those of delayed sends and
 * cancellations, so the rules for these find a result that was not true.
 */
record JobWorkload(JavaClient client) {
    private static final Duration DELAY = Duration.ofMillis(400);
    private static final int REQUESTS_PER_KEY = 5;

    void awaitSupport() {
        Loop.untilDone("keyed jobs", () -> client.api().cancel(Topics.DELAYED, "none"));
    }

    /** Uses a new key, and leaves it after a failure, because its pending job may be unknown then. */
    void step(Actor actor) {
        actor.recorder().record(actor.operation(Type.UNTIMED)); // it may begin only after an upgrade
        String key = actor.nextId();
        String pendingId = "";
        for (int i = 0; i < REQUESTS_PER_KEY; i++) {
            boolean cancels = !pendingId.isEmpty() && actor.random.nextInt(4) == 0;
            boolean skips = !cancels && actor.random.nextInt(3) == 0;
            Payload payload = actor.payload(Payload.Plan.SUCCEED);
            Outgoing outgoing = Outgoing.of(Topics.DELAYED, payload)
                    .with(Field.KEY, payload.id())
                    .after(DELAY);
            Message message = JavaClient.message(outgoing);
            Operation.Builder removal = actor.operation(Type.CANCEL)
                    .topic(Topics.DELAYED)
                    .id(pendingId)
                    .key(key);
            Optional<Recorder.Call> remove = skips || pendingId.isEmpty()
                    ? Optional.empty()
                    : Optional.of(actor.recorder().invoke(removal));
            Optional<Recorder.Call> send =
                    cancels ? Optional.empty() : Optional.of(actor.recorder().invoke(actor.sendOf(payload, outgoing)));
            JobResult result;
            try {
                result = cancels
                        ? client.api().cancel(Topics.DELAYED, key)
                        : client.api()
                                .send(skips ? message.unlessPending(key) : message.replacing(key))
                                .jobResult()
                                .orElseThrow();
            } catch (TernMQException e) {
                Stream.concat(remove.stream(), send.stream()).forEach(call -> call.complete(client.outcomeOf(e), e));
                return;
            }
            boolean isRemoved = result == JobResult.REPLACED || result == JobResult.CANCELLED;
            remove.ifPresent(call -> call.complete(isRemoved ? Outcome.OK : Outcome.FAILED));
            send.ifPresent(call -> call.complete(result == JobResult.SKIPPED ? Outcome.FAILED : Outcome.OK));
            if (result != JobResult.SKIPPED) {
                pendingId = cancels ? "" : payload.id();
            }
            Time.letPass(Duration.ofMillis(actor.random.nextInt(600)));
        }
    }
}
