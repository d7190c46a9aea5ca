package io.ternmq.grpc.pull;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.PullMessageRequest;
import apache.rocketmq.v2.PullMessageResponse;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageConverter;
import io.ternmq.grpc.receive.ResponseMessages;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.receive.OffsetReadResult;
import io.ternmq.protocol.receive.ResponseCollector;
import io.ternmq.protocol.request.RejectedException;

/** Builds a pull response: a status, any messages, and the next offset. */
final class GrpcPullResponseBuilder implements ResponseCollector<RecordSink, OffsetReadResult> {
    private final GrpcCall<PullMessageResponse> grpcCall;
    private final PullMessageRequest request;
    private ResponseMessages messages = ResponseMessages.NONE;

    GrpcPullResponseBuilder(GrpcCall<PullMessageResponse> grpcCall, PullMessageRequest request) {
        this.grpcCall = grpcCall;
        this.request = request;
    }

    @Override
    public RecordSink begin(int bytesExpected, boolean onEventLoop) {
        ResponseMessages batch = ResponseMessages.begin(onEventLoop);
        MessageConverter views = new MessageConverter();
        MessageRecord record = new MessageRecord();
        messages = batch;
        return (buffer, index, length, offset) -> {
            record.wrap(buffer, index, length);
            return batch.admits(record, length)
                    && batch.add(
                            views.pulled(
                                    record,
                                    request.getMessageQueue().getTopic().getName(),
                                    request.getMessageQueue().getId(),
                                    offset),
                            record,
                            length);
        };
    }

    @Override
    public boolean needsReaderThread() {
        return messages.needsReaderThread();
    }

    @Override
    public void discard() {
        messages = ResponseMessages.NONE;
    }

    @Override
    public void onSuccess(OffsetReadResult end) {
        switch (end.kind()) {
            case FOUND -> {
                grpcCall.chargeResponse(messages.bytes());
                begin(Code.OK, Code.OK.name());
                for (Message message : messages.messages()) {
                    grpcCall.write(
                            PullMessageResponse.newBuilder().setMessage(message).build());
                }
            }
            case NOTHING, PASSED_OVER -> begin(Code.MESSAGE_NOT_FOUND, "no new message");
            case OUT_OF_RANGE ->
                begin(
                        Code.ILLEGAL_OFFSET,
                        "offset: " + request.getOffset() + " (expected: " + end.minOffset() + ".." + end.maxOffset()
                                + ")");
        }
        grpcCall.write(
                PullMessageResponse.newBuilder().setNextOffset(end.nextOffset()).build());
        grpcCall.end();
    }

    private void begin(Code code, String text) {
        grpcCall.write(PullMessageResponse.newBuilder()
                .setStatus(Statuses.of(code, text))
                .build());
    }

    @Override
    public void onRejected(RejectedException rejection) {
        grpcCall.reject(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        grpcCall.reject(Code.INTERNAL_SERVER_ERROR, detail);
    }
}
