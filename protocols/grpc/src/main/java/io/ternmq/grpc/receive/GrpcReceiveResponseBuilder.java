package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageConverter;
import io.ternmq.grpc.convert.Times;
import io.ternmq.node.messaging.Receive;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.receive.LeasedMessageSink;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.RejectedException;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Builds a receive response: a status and any leased messages. */
final class GrpcReceiveResponseBuilder implements ReceiveCollector {
    private final GrpcCall<ReceiveMessageResponse> grpcCall;
    private final Receive request;
    private final @Nullable SessionLeaseRenewal renewal;
    private final EpochClock clock;
    private ResponseMessages messages = ResponseMessages.NONE;
    private long popTimeMs;

    /** @param clock provides the delivery timestamp, from which clients measure response latency */
    GrpcReceiveResponseBuilder(
            GrpcCall<ReceiveMessageResponse> grpcCall,
            Receive request,
            @Nullable SessionLeaseRenewal renewal,
            EpochClock clock) {
        this.grpcCall = grpcCall;
        this.request = request;
        this.renewal = renewal;
        this.clock = clock;
    }

    @Override
    public void setPopTime(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public LeasedMessageSink begin(int bytesExpected, boolean onEventLoop) {
        ResponseMessages batch = ResponseMessages.begin(onEventLoop);
        MessageConverter views = new MessageConverter();
        messages = batch;
        return (record, lease) -> {
            boolean fits = batch.admits(record, lease.length())
                    && batch.add(received(views, record, lease), record, lease.length());
            return fits ? LeasedMessageSink.Result.TAKEN : LeasedMessageSink.Result.FULL;
        };
    }

    private Message received(MessageConverter views, MessageRecord record, LeasedMessageSink.Entry lease) {
        boolean isOfRetryTopic = !lease.topic().equals(request.topic());
        GrpcReceiptHandle handle = new GrpcReceiptHandle(isOfRetryTopic, lease.queueId(), lease.offset(), popTimeMs);
        return views.received(
                record,
                request.topic(),
                new MessageConverter.Delivery(
                        handle.encode(),
                        lease.queueId(),
                        lease.offset(),
                        lease.reconsumeTimes() + 1,
                        request.leaseMs()));
    }

    @Override
    public boolean needsReaderThread() {
        return messages.needsReaderThread();
    }

    @Override
    public long bytes() {
        return messages.bytes();
    }

    @Override
    public void discard() {
        messages = ResponseMessages.NONE;
    }

    @Override
    public void onSuccess(ReceiveOutcome end) {
        switch (end.kind()) {
            case FOUND -> respondWithMessages();
            case NOTHING -> respond(Code.MESSAGE_NOT_FOUND, "no new message");
            case TOO_MANY_WAIT -> respond(Code.TOO_MANY_REQUESTS, "polling full");
        }
    }

    private void respondWithMessages() {
        grpcCall.chargeResponse(messages.bytes());
        if (renewal != null) {
            renewal.onDelivered();
            grpcCall.whenCancelled(renewal::onCancelled);
        }
        grpcCall.write(
                ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build());
        for (Message message : messages.messages()) {
            grpcCall.write(
                    ReceiveMessageResponse.newBuilder().setMessage(message).build());
        }
        end();
    }

    @Override
    public void onRejected(RejectedException rejection) {
        respond(Statuses.code(rejection.errorCode()), rejection.detail());
    }

    @Override
    public void onUnknown(String detail) {
        respond(Code.INTERNAL_SERVER_ERROR, detail);
    }

    private void respond(Code code, String text) {
        grpcCall.write(ReceiveMessageResponse.newBuilder()
                .setStatus(Statuses.of(code, text))
                .build());
        end();
    }

    private void end() {
        grpcCall.write(ReceiveMessageResponse.newBuilder()
                .setDeliveryTimestamp(Times.timestamp(clock.time()))
                .build());
        grpcCall.end();
    }
}
