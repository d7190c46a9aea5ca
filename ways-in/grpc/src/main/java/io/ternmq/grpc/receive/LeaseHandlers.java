package io.ternmq.grpc.receive;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.AckMessageResultEntry;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Status;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.ChangedLease;
import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Settling;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.CallAnswer;
import io.ternmq.grpc.call.CallRefused;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.Times;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Acknowledges, extends or dead-letters leased messages. Callable from any event loop. */
public final class LeaseHandlers {
    private static final String EXPIRED = "receipt handle is expired";

    private final Settling settling;

    public LeaseHandlers(Settling settling) {
        this.settling = settling;
    }

    /** Acknowledges messages. Each entry gets its own status. */
    public void acknowledge(Call<AckMessageResponse> call, AckMessageRequest request) {
        String topic = NameRules.topic(request.getTopic());
        String group = NameRules.group(request.getGroup());
        int count = request.getEntriesCount();
        if (count > ReceiveLimits.ACKNOWLEDGED_COUNT_MAX) {
            throw new CallRefused(
                    Code.BAD_REQUEST,
                    "entries: " + count + " (expected: at most " + ReceiveLimits.ACKNOWLEDGED_COUNT_MAX + ")");
        }
        List<@Nullable ReceiptHandle> handles = new ArrayList<>(count);
        List<LeaseHandle> leases = new ArrayList<>(count);
        for (AckMessageEntry entry : request.getEntriesList()) {
            ReceiptHandle handle = ReceiptHandle.decode(entry.getReceiptHandle());
            handles.add(handle);
            if (handle != null) {
                leases.add(handle.lease(group, topic));
            }
        }
        settling.settle(
                call,
                leases,
                Settlement.DONE,
                new CallAnswer<>(call, settled -> answer(call, request, handles, settled.iterator())));
    }

    private static void answer(
            Call<AckMessageResponse> call,
            AckMessageRequest request,
            List<@Nullable ReceiptHandle> handles,
            Iterator<Settling.Settled> settled) {
        AckMessageResponse.Builder answer = AckMessageResponse.newBuilder();
        Set<Code> codes = EnumSet.noneOf(Code.class);
        for (int i = 0; i < handles.size(); i++) {
            AckMessageEntry entry = request.getEntries(i);
            Status status = handles.get(i) == null ? invalid(entry.getReceiptHandle()) : status(settled.next());
            codes.add(status.getCode());
            answer.addEntries(AckMessageResultEntry.newBuilder()
                    .setMessageId(entry.getMessageId())
                    .setReceiptHandle(entry.getReceiptHandle())
                    .setStatus(status));
        }
        if (codes.isEmpty()) {
            call.refuse(Code.INTERNAL_SERVER_ERROR, "ack message result is empty");
            return;
        }
        Code code = codes.size() > 1 ? Code.MULTIPLE_RESULTS : codes.iterator().next();
        call.answer(answer.setStatus(Statuses.of(code, code.name())).build());
    }

    private static Status status(Settling.Settled settled) {
        RefusedException refused = settled.refused();
        return refused == null
                ? status(settled.answer())
                : Statuses.of(Statuses.code(refused.refusal()), refused.detail());
    }

    /** Changes a lease's deadline, either to extend processing or to schedule a redelivery. */
    public void change(Call<ChangeInvisibleDurationResponse> call, ChangeInvisibleDurationRequest request) {
        LeaseHandle lease = lease(request.getTopic(), request.getGroup(), request.getReceiptHandle());
        ReceiptHandle handle = handle(request.getReceiptHandle());
        long invisibleMs = Math.max(1, ReceiveLimits.invisible(Times.ms(request.getInvisibleDuration()), 0));
        settling.settle(
                call,
                lease,
                new Settlement.Extended(invisibleMs),
                new CallAnswer<>(call, changed -> answer(call, handle, changed)));
    }

    /** Moves a message to the dead-letter queue. */
    public void forward(
            Call<ForwardMessageToDeadLetterQueueResponse> call, ForwardMessageToDeadLetterQueueRequest request) {
        LeaseHandle lease = lease(request.getTopic(), request.getGroup(), request.getReceiptHandle());
        settling.settle(
                call,
                lease,
                Settlement.BURIED,
                new CallAnswer<>(
                        call,
                        buried -> call.answer(ForwardMessageToDeadLetterQueueResponse.newBuilder()
                                .setStatus(status(buried.answer()))
                                .build())));
    }

    private static void answer(Call<ChangeInvisibleDurationResponse> call, ReceiptHandle handle, ChangedLease changed) {
        if (changed.answer() != LeaseAnswer.DONE) {
            call.refuse(Code.INVALID_RECEIPT_HANDLE, EXPIRED);
            return;
        }
        ReceiptHandle renewed =
                new ReceiptHandle(handle.isOfRetryTopic(), handle.queueId(), handle.offset(), changed.popTimeMs());
        call.answer(ChangeInvisibleDurationResponse.newBuilder()
                .setStatus(Statuses.OK)
                .setReceiptHandle(renewed.encode())
                .build());
    }

    private static Status status(LeaseAnswer answer) {
        return answer == LeaseAnswer.DONE ? Statuses.OK : Statuses.of(Code.INVALID_RECEIPT_HANDLE, EXPIRED);
    }

    private static LeaseHandle lease(Resource topicName, Resource groupName, String receiptHandle) {
        String topic = NameRules.topic(topicName);
        String group = NameRules.group(groupName);
        return handle(receiptHandle).lease(group, topic);
    }

    private static ReceiptHandle handle(String text) {
        ReceiptHandle handle = ReceiptHandle.decode(text);
        if (handle == null) {
            throw new CallRefused(Code.INVALID_RECEIPT_HANDLE, invalid(text).getMessage());
        }
        return handle;
    }

    private static Status invalid(String text) {
        return Statuses.of(
                Code.INVALID_RECEIPT_HANDLE, "receipt handle: '" + text + "' (expected: one that came with a message)");
    }
}
