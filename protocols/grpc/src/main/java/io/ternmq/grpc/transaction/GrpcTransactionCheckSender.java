package io.ternmq.grpc.transaction;

import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.TelemetryCommand;
import io.ternmq.broker.core.TransactionCheckTransport;
import io.ternmq.grpc.client.ClientSession;
import io.ternmq.grpc.convert.MessageConverter;
import io.ternmq.grpc.convert.TransactionId;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.claim.Connection;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends transaction checks to gRPC producers. */
public final class GrpcTransactionCheckSender implements TransactionCheckTransport {
    @Override
    public boolean supports(Connection producer) {
        return producer instanceof ClientSession session && session.isOpen();
    }

    @Override
    public boolean isWritable(Connection producer) {
        return true; // An unwritable stream is skipped at write time.
    }

    @Override
    public void sendCheck(Connection producer, long position, long offset, byte[] message, Runnable afterSend) {
        MessageRecord record = new MessageRecord().wrap(new UnsafeBuffer(message), 0, message.length);
        TelemetryCommand command = TelemetryCommand.newBuilder()
                .setRecoverOrphanedTransactionCommand(RecoverOrphanedTransactionCommand.newBuilder()
                        .setMessage(new MessageConverter().sent(record))
                        .setTransactionId(TransactionId.encode(position)))
                .build();
        ((ClientSession) producer).send(command, afterSend);
    }
}
