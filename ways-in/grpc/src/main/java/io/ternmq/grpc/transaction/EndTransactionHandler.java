package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import io.ternmq.broker.send.Sending;
import io.ternmq.broker.transaction.TransactionEnd;
import io.ternmq.broker.transaction.TransactionEnd.Verdict;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallAnswer;
import io.ternmq.grpc.call.CallRefused;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.TransactionId;

/** Commits or rolls back a transaction. Callable from any event loop. */
public final class EndTransactionHandler {
    private final Sending sending;

    public EndTransactionHandler(Sending sending) {
        this.sending = sending;
    }

    public void end(Call<EndTransactionResponse> call, EndTransactionRequest request) {
        String topic = NameRules.topic(request.getTopic());
        if (request.getTransactionId().isBlank()) {
            throw new CallRefused(Code.INVALID_TRANSACTION_ID, "transaction id cannot be empty");
        }
        TransactionId id = TransactionId.decode(request.getTransactionId());
        if (id == null) {
            throw new CallRefused(
                    Code.INVALID_TRANSACTION_ID,
                    "transaction id: '" + request.getTransactionId()
                            + "' (expected: an id from a send response)");
        }
        switch (request.getResolution()) {
            case COMMIT -> end(call, id, topic, Verdict.COMMIT);
            case ROLLBACK -> end(call, id, topic, Verdict.ROLL_BACK);
            default -> call.succeed(); // A transaction check will follow.
        }
    }

    private void end(Call<EndTransactionResponse> call, TransactionId id, String topic, Verdict verdict) {
        TransactionEnd end = new TransactionEnd(id.position(), id.offset(), topic, verdict);
        sending.decide(call, end, new CallAnswer<>(call, done -> call.succeed()));
    }
}
