package io.ternmq.checker.workload;

import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Payload.Plan;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Transactional messages. The body holds the result of the local transaction, so that the checker of any process gives
 * the same answer. Thread-safe.
 */
final class TransactionWorkload implements Client.Transactions {
    private final String process;
    private final Recorder recorder;
    private final Map<String, Recorder.Call> preparing = new ConcurrentHashMap<>();

    TransactionWorkload(String process, Recorder recorder) {
        this.process = process;
        this.recorder = recorder;
    }

    void step(Actor actor) {
        Payload payload = actor.payload(actor.random.nextInt(3) == 0 ? Plan.ROLLBACK : Plan.COMMIT);
        Outgoing message = Outgoing.of(Topics.TRANSACTIONS, payload);
        preparing.put(
                payload.id(),
                recorder.invoke(actor.operation(Type.PREPARE)
                        .topic(Topics.TRANSACTIONS)
                        .id(payload.id())
                        .fields(actor.fieldsOf(message))));
        try {
            actor.client().transact(message);
        } catch (Exception e) {
            Recorder.Call unprepared = preparing.remove(payload.id());
            if (unprepared != null) {
                unprepared.complete(actor.client().outcomeOf(e), e);
            }
        }
    }

    @Override
    public Client.Decision afterPrepare(String body) {
        Payload payload = Payload.of(body);
        preparing.remove(payload.id()).complete(Outcome.OK);
        if (Math.floorMod(payload.id().hashCode(), 4) == 0) {
            return Client.Decision.LEAVE_TO_CHECKER;
        }
        return decide(payload, "application") ? Client.Decision.COMMIT : Client.Decision.ROLLBACK;
    }

    @Override
    public boolean check(String body) {
        return decide(Payload.of(body), "checker");
    }

    private boolean decide(Payload payload, String role) {
        boolean commits = payload.plan() == Plan.COMMIT;
        recorder.record(Operation.of(process, Type.DECIDE)
                .id(payload.id())
                .value(commits ? 1 : 0)
                .detail(role));
        return commits;
    }
}
