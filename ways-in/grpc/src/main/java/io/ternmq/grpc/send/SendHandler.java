package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import io.ternmq.broker.send.Sending;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallRefused;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.client.TransactionProducers;
import io.ternmq.grpc.convert.NameRules;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * Handles send requests. A request's messages are stored atomically in one queue of one topic. Callable from any event
 * loop.
 */
public final class SendHandler {
    private final EpochClock clock;
    private final Sending sending;
    private final String brokerName;
    private final InboundBytes inbound;
    private final TransactionProducers producers;
    private final SendPace pace;

    /**
     * Creates the handler.
     *
     * @param clock the shard's time
     * @param inbound signals overload
     * @param producers registers targets for transaction checks
     */
    public SendHandler(
            EpochClock clock,
            Sending sending,
            String brokerName,
            InboundBytes inbound,
            TransactionProducers producers) {
        this.clock = clock;
        this.sending = sending;
        this.brokerName = brokerName;
        this.pace = new SendPace(clock);
        this.inbound = inbound;
        this.producers = producers;
    }

    public void send(Call<SendMessageResponse> call, SendMessageRequest request) {
        if (inbound.isBusy()) {
            throw new CallRefused(Code.TOO_MANY_REQUESTS, Statuses.BUSY);
        }
        pace.check(call);
        List<Message> messages = request.getMessagesList();
        String topic = topic(messages);
        boolean isHalf = messages.get(0).getSystemProperties().getMessageType() == MessageType.TRANSACTION;
        List<String> ids = messages.stream()
                .map(message -> message.getSystemProperties().getMessageId())
                .toList();
        if (isHalf) {
            producers.sends(call.id(), topic);
        }
        sending.send(
                call,
                new MessagesDraft(topic, messages, request.getSerializedSize(), clock.time()),
                new SentAnswer(call, pace, brokerName, ids, isHalf));
    }

    private static String topic(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new CallRefused(Code.MESSAGE_CORRUPTED, "no message to send");
        }
        Resource named = messages.get(0).getTopic();
        if (!messages.stream().allMatch(message -> message.getTopic().equals(named))) {
            throw new CallRefused(Code.MESSAGE_CORRUPTED, "topic in message is not same");
        }
        return NameRules.topic(named);
    }
}
