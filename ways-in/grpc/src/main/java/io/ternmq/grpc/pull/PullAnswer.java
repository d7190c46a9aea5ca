package io.ternmq.grpc.pull;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.PullMessageResponse;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.receive.Gathering;
import io.ternmq.broker.receive.Read;
import io.ternmq.broker.receive.ReadEnd;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageViews;
import io.ternmq.grpc.receive.AnswerMessages;
import io.ternmq.log.RecordSink;
import io.ternmq.protocol.message.MessageRecord;

/** Builds a pull response: a status, any messages, and the next offset. */
final class PullAnswer implements Gathering<RecordSink, ReadEnd> {
    private final Call<PullMessageResponse> call;
    private final Read request;
    private AnswerMessages messages = AnswerMessages.NONE;

    PullAnswer(Call<PullMessageResponse> call, Read request) {
        this.call = call;
        this.request = request;
    }

    @Override
    public RecordSink begin(int bytesExpected, boolean isQuick) {
        AnswerMessages begun = AnswerMessages.begin(isQuick);
        MessageViews views = new MessageViews();
        MessageRecord record = new MessageRecord();
        messages = begun;
        return (buffer, index, length, offset) -> {
            record.wrap(buffer, index, length);
            return begun.admits(record, length)
                    && begun.add(views.pulled(record, request.topic(), request.queueId(), offset), record, length);
        };
    }

    @Override
    public boolean isLaborious() {
        return messages.isLaborious();
    }

    @Override
    public void drop() {
        messages = AnswerMessages.NONE;
    }

    @Override
    public void done(ReadEnd end) {
        switch (end.kind()) {
            case FOUND -> {
                call.holds(messages.bytes());
                begin(Code.OK, Code.OK.name());
                for (Message message : messages.messages()) {
                    call.write(
                            PullMessageResponse.newBuilder().setMessage(message).build());
                }
            }
            case NOTHING, PASSED_OVER -> begin(Code.MESSAGE_NOT_FOUND, "no new message");
            case OUT_OF_RANGE ->
                begin(
                        Code.ILLEGAL_OFFSET,
                        "offset: " + request.offset() + " (expected: " + end.minOffset() + ".." + end.maxOffset()
                                + ")");
        }
        call.write(
                PullMessageResponse.newBuilder().setNextOffset(end.nextOffset()).build());
        call.end();
    }

    private void begin(Code code, String text) {
        call.write(PullMessageResponse.newBuilder()
                .setStatus(Statuses.of(code, text))
                .build());
    }

    @Override
    public void refused(RefusedException why) {
        call.refuse(why);
    }

    @Override
    public void unknown(String detail) {
        call.refuse(Code.INTERNAL_SERVER_ERROR, detail);
    }
}
