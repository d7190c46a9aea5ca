package io.ternmq.grpc.receive;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageResponse;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.receive.Take;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.broker.receive.TakeGathering;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageViews;
import io.ternmq.grpc.convert.Times;
import io.ternmq.protocol.message.MessageRecord;
import org.agrona.concurrent.EpochClock;

/** Builds a receive response: a status and any leased messages. */
final class ReceiveAnswer implements TakeGathering {
    private final Call<ReceiveMessageResponse> call;
    private final Take request;
    private final EpochClock clock;
    private AnswerMessages messages = AnswerMessages.NONE;
    private long popTimeMs;

    /**
     * Creates the builder.
     *
     * @param clock provides the delivery timestamp, from which clients measure response latency
     */
    ReceiveAnswer(Call<ReceiveMessageResponse> call, Take request, EpochClock clock) {
        this.call = call;
        this.request = request;
        this.clock = clock;
    }

    @Override
    public void taken(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public TakenSink begin(int bytesExpected, boolean isQuick) {
        AnswerMessages begun = AnswerMessages.begin(isQuick);
        MessageViews views = new MessageViews();
        messages = begun;
        return (record, lease) -> {
            boolean fits = begun.admits(record, lease.length())
                    && begun.add(received(views, record, lease), record, lease.length());
            return fits ? TakenSink.Answer.TAKEN : TakenSink.Answer.FULL;
        };
    }

    private Message received(MessageViews views, MessageRecord record, TakenSink.Taken lease) {
        boolean isOfRetryTopic = !lease.from().topic().equals(request.topic());
        ReceiptHandle handle = new ReceiptHandle(isOfRetryTopic, lease.from().queueId(), lease.offset(), popTimeMs);
        return views.received(
                record,
                request.topic(),
                new MessageViews.Delivery(
                        handle.encode(),
                        lease.from().queueId(),
                        lease.offset(),
                        lease.reconsumeTimes() + 1,
                        request.invisibleMs()));
    }

    @Override
    public boolean isLaborious() {
        return messages.isLaborious();
    }

    @Override
    public long bytes() {
        return messages.bytes();
    }

    @Override
    public void drop() {
        messages = AnswerMessages.NONE;
    }

    @Override
    public void done(TakeEnd end) {
        switch (end.kind()) {
            case FOUND -> found();
            case NOTHING -> answer(Code.MESSAGE_NOT_FOUND, "no new message");
            case TOO_MANY_WAIT -> answer(Code.TOO_MANY_REQUESTS, "polling full");
        }
    }

    private void found() {
        call.holds(messages.bytes());
        if (request.renewal() instanceof PresenceRenewal renewal) {
            renewal.given();
            call.whenLost(renewal::lost);
        }
        call.write(ReceiveMessageResponse.newBuilder().setStatus(Statuses.OK).build());
        for (Message message : messages.messages()) {
            call.write(ReceiveMessageResponse.newBuilder().setMessage(message).build());
        }
        end();
    }

    @Override
    public void refused(RefusedException why) {
        answer(Statuses.code(why.refusal()), why.detail());
    }

    @Override
    public void unknown(String detail) {
        answer(Code.INTERNAL_SERVER_ERROR, detail);
    }

    private void answer(Code code, String text) {
        call.write(ReceiveMessageResponse.newBuilder()
                .setStatus(Statuses.of(code, text))
                .build());
        end();
    }

    private void end() {
        call.write(ReceiveMessageResponse.newBuilder()
                .setDeliveryTimestamp(Times.timestamp(clock.time()))
                .build());
        call.end();
    }
}
