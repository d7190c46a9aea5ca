package io.ternmq.grpc.pull;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.GetOffsetResponse;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.QueryOffsetRequest;
import apache.rocketmq.v2.QueryOffsetResponse;
import apache.rocketmq.v2.UpdateOffsetRequest;
import apache.rocketmq.v2.UpdateOffsetResponse;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.grpc.call.CallCallback;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import io.ternmq.shard.record.CommittedOffset;

/** Handles requests for committed offsets and queue offsets. Callable from any event loop. */
public final class OffsetHandlers {
    private final ConsumerRules rules;
    private final ClientSessions sessions;
    private final Offsets offsets;

    public OffsetHandlers(ConsumeService consumeService, ConsumerRules rules, ClientSessions sessions) {
        this.rules = rules;
        this.sessions = sessions;
        this.offsets = consumeService.offsets();
    }

    /** Returns the queue's topic name, or rejects the call if the queue is not readable. */
    private String topic(MessageQueue queue) {
        return rules.queue(NameRules.topic(queue.getTopic()), queue.getId()).name();
    }

    /** Commits a group's offset. Has no effect while other members consume the queue by lease. */
    public void update(GrpcCall<UpdateOffsetResponse> grpcCall, UpdateOffsetRequest request) {
        String topic = topic(request.getMessageQueue());
        String group = rules.group(NameRules.group(request.getGroup())).name();
        if (request.getOffset() < 0) {
            throw new CallRejectedException(Code.ILLEGAL_OFFSET, "offset: " + request.getOffset() + " (expected: 0..)");
        }
        CommittedOffset offset =
                new CommittedOffset(group, topic, request.getMessageQueue().getId(), request.getOffset());
        grpcCall.setMember(sessions.get(grpcCall.id()));
        offsets.commit(grpcCall, offset, new CallCallback<>(grpcCall, committed -> grpcCall.succeed()));
    }

    /** Returns a group's committed offset. */
    public void get(GrpcCall<GetOffsetResponse> grpcCall, GetOffsetRequest request) {
        String topic = topic(request.getMessageQueue());
        int queueId = request.getMessageQueue().getId();
        String group = NameRules.group(request.getGroup());
        offsets.committed(grpcCall, group, topic, queueId, new CallCallback<>(grpcCall, offset -> {
            if (offset == Offsets.NONE) {
                grpcCall.reject(
                        Code.OFFSET_NOT_FOUND,
                        "the group '" + group + "' has no offset for queue " + queueId + " of '" + topic + "'");
            } else {
                grpcCall.respond(GetOffsetResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .setOffset(offset)
                        .build());
            }
        }));
    }

    /** Returns a queue's first offset, its end offset, or the first offset at or after a timestamp. */
    public void query(GrpcCall<QueryOffsetResponse> grpcCall, QueryOffsetRequest request) {
        String topic = topic(request.getMessageQueue());
        int queueId = request.getMessageQueue().getId();
        switch (request.getQueryOffsetPolicy()) {
            case BEGINNING ->
                respond(grpcCall, offsets.range(grpcCall, topic, queueId).begin());
            case END ->
                respond(grpcCall, offsets.range(grpcCall, topic, queueId).end());
            case TIMESTAMP -> {
                if (!request.hasTimestamp()) {
                    throw new CallRejectedException(
                            Code.BAD_REQUEST,
                            "timestamp: missing (expected: a value, because the policy is TIMESTAMP)");
                }
                long timeMs = Times.ms(request.getTimestamp());
                offsets.ofTime(
                        grpcCall,
                        topic,
                        queueId,
                        timeMs,
                        new CallCallback<>(grpcCall, offset -> respond(grpcCall, offset)));
            }
            case UNRECOGNIZED ->
                throw new CallRejectedException(
                        Code.BAD_REQUEST,
                        "query offset policy: " + request.getQueryOffsetPolicyValue()
                                + " (expected: BEGINNING, END or TIMESTAMP)");
        }
    }

    private static void respond(GrpcCall<QueryOffsetResponse> grpcCall, long offset) {
        grpcCall.respond(QueryOffsetResponse.newBuilder()
                .setStatus(Statuses.OK)
                .setOffset(offset)
                .build());
    }
}
