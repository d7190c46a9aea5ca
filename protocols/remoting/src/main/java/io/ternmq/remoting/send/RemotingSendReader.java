package io.ternmq.remoting.send;

import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.protocol.send.SendOrigin.ClientKind;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads remoting send requests as {@link ProduceRequest}s. One instance per event loop. */
final class RemotingSendReader {
    private static final int RECENT_MAX = 256;

    private final RemotingMessageSource messages;

    /** Most of RocketMQ's sends have one message, so they reuse a request with the same target and options. */
    private final @Nullable ProduceRequest[] recent = new ProduceRequest[RECENT_MAX];

    RemotingSendReader(NameCache names) {
        this.messages = new RemotingMessageSource(names);
    }

    /** Returns a request whose messages are valid until the next call. */
    ProduceRequest read(RemotingFrame frame) {
        SendRequest send = messages.read(frame).header();
        String call = frame.get(SendRequest.OPTIONS);
        if (call != null || send.isBatch() || send.routeSize() != 0 || send.queueId() == SendRequest.SEVERAL_QUEUES) {
            return request(frame, send, call);
        }
        int slot =
                Math.floorMod(send.topic().hashCode() + send.producerGroup().hashCode() + send.queueId(), RECENT_MAX);
        ProduceRequest request = recent[slot];
        if (request == null || !matches(request, send)) {
            request = request(frame, send, null);
            recent[slot] = request;
        }
        return request;
    }

    /** Returns whether the last request has a transactional (half) message. */
    boolean isHalfMessage() {
        return (messages.header().sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_PREPARED;
    }

    private static boolean matches(ProduceRequest request, SendRequest send) {
        AutoCreation creation = request.target().autoCreation();
        return request.topic().equals(send.topic())
                && request.target().queueId() == send.queueId()
                && creation != null
                && creation.template().equals(send.defaultTopic())
                && creation.queues() == send.defaultTopicQueues()
                && request.options().producerGroup().equals(send.producerGroup())
                && request.options().retryMax() == send.maxReconsumeTimes();
    }

    private ProduceRequest request(RemotingFrame frame, SendRequest send, @Nullable String call) {
        var creation = new AutoCreation(send.defaultTopic(), send.defaultTopicQueues());
        String queueIds = send.queueId() == SendRequest.SEVERAL_QUEUES ? frame.get(SendRequest.QUEUE_IDS) : null;
        return new ProduceRequest(
                messages,
                queueIds == null
                        ? SendTarget.of(send.topic(), creation, send.queueId(), send.routeSize())
                        : new SendTarget.QueuePerMessage(send.topic(), creation, parse(queueIds), send.routeSize()),
                new StoreOptions(
                        send.isBatch() ? ClientKind.REMOTING_BATCH : ClientKind.REMOTING,
                        SendOptions.parse(null, call),
                        send.producerGroup(),
                        send.maxReconsumeTimes()));
    }

    private static int[] parse(String queueIds) {
        try {
            return Stream.of(queueIds.split(",", RemotingMessageSource.COUNT_MAX))
                    .mapToInt(id -> Math.toIntExact(Integer.toUnsignedLong(Integer.parseUnsignedInt(id))))
                    .toArray();
        } catch (NumberFormatException | ArithmeticException malformed) {
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE, "queueIds: malformed (expected: queue numbers, separated by commas)");
        }
    }
}
