package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import io.ternmq.grpc.call.CallCallback;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.TransactionId;
import io.ternmq.node.messaging.ShardMessaging;

/** Commits or rolls back a transaction. Callable from any event loop. */
public final class EndTransactionHandler {
    private final ShardMessaging messaging;

    public EndTransactionHandler(ShardMessaging messaging) {
        this.messaging = messaging;
    }

    public void end(GrpcCall<EndTransactionResponse> grpcCall, EndTransactionRequest request) {
        String topic = NameRules.topic(request.getTopic());
        if (request.getTransactionId().isBlank()) {
            throw new CallRejectedException(Code.INVALID_TRANSACTION_ID, "transaction id cannot be empty");
        }
        TransactionId id = TransactionId.decode(request.getTransactionId());
        if (id == null) {
            throw new CallRejectedException(
                    Code.INVALID_TRANSACTION_ID,
                    "transaction id: '" + request.getTransactionId() + "' (expected: an id from a send response)");
        }
        switch (request.getResolution()) {
            case COMMIT -> end(grpcCall, id, topic, true);
            case ROLLBACK -> end(grpcCall, id, topic, false);
            default -> grpcCall.succeed(); // A transaction check will follow.
        }
    }

    private void end(GrpcCall<EndTransactionResponse> grpcCall, TransactionId id, String topic, boolean commit) {

        messaging
                .session(grpcCall)
                .endTransaction(
                        id.position(),
                        id.offset(),
                        topic,
                        commit,
                        new CallCallback<>(grpcCall, done -> grpcCall.succeed()));
    }
}
