package io.ternmq.spring.boot.actuate;

import io.ternmq.Admin;
import io.ternmq.Lag;
import io.ternmq.OutboxMessages;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.TernMQException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** The actuator endpoint for outboxes. It shows their lag, and lists, retries and cancels rejected and delayed messages. */
@Endpoint(id = "ternoutbox")
public final class OutboxEndpoint {

    private static final int LISTED_MAX = 100;

    private final Supplier<Map<String, TernMQ>> queues;

    /** @param queues by bean name */
    OutboxEndpoint(Supplier<Map<String, TernMQ>> queues) {
        this.queues = queues;
    }

    /** An operation on messages. */
    public enum Action {
        /** Makes the messages due now. */
        RETRY,
        /** The messages never reach the server. */
        CANCEL
    }

    /**
     * All outboxes.
     *
     * @param outboxes by the bean name of their connection
     */
    public record Outboxes(Map<String, Outbox> outboxes) {}

    /**
     * The state of an outbox.
     *
     * @param lagMessages the number of messages that are due and not relayed yet
     * @param lagAge the age of the oldest one
     * @param rejectedCount the number of rejected messages
     * @param rejected the newest 100 of them
     * @param delayedCount the number of delayed messages
     * @param delayed the 100 that are due next
     */
    public record Outbox(
            long lagMessages,
            String lagAge,
            long rejectedCount,
            List<Entry> rejected,
            long delayedCount,
            List<Entry> delayed) {}

    /**
     * A message without its body and properties, which the endpoint never reveals.
     *
     * @param id the message id
     * @param sender the name of the instances that sent it
     * @param topic the topic that it was sent to
     * @param keys the message's keys
     * @param sentAt when it was sent
     * @param time when it was rejected, or when it is due
     * @param failure why the server has rejected it; null for a delayed message
     */
    public record Entry(
            String id,
            String sender,
            String topic,
            List<String> keys,
            String sentAt,
            String time,
            @Nullable String failure) {}

    /**
     * The result of an operation.
     *
     * @param messages how many were retried or cancelled
     */
    public record Changed(long messages) {}

    /**
     * The body of an HTTP 503, with which each operation responds if an outbox's database fails.
     *
     * @param error what has failed, and why
     */
    public record Failure(String error) {}

    /**
     * Describes the outboxes.
     *
     * @return the {@link Outboxes} of all connections that have one
     */
    @ReadOperation
    public WebEndpointResponse<Object> outboxes() {
        return respond(() -> new WebEndpointResponse<>(describeAll()));
    }

    private Outboxes describeAll() {
        Map<String, Outbox> outboxes = new TreeMap<>();
        queues.get().forEach((name, queue) -> {
            Admin admin = queue.admin();
            admin.outboxLag().ifPresent(lag -> outboxes.put(name, describe(lag, admin.outbox())));
        });
        return new Outboxes(outboxes);
    }

    /**
     * Applies an operation to the rejected messages of all outboxes.
     *
     * @param action the operation
     * @return the number of {@link Changed} messages
     */
    @WriteOperation
    public WebEndpointResponse<Object> changeRejected(Action action) {
        return respond(() -> new WebEndpointResponse<>(new Changed(all().stream()
                .mapToLong(outbox -> action == Action.RETRY ? outbox.retryRejected() : outbox.cancelRejected())
                .sum())));
    }

    /**
     * Applies an operation to one rejected or delayed message.
     *
     * @param id the message id
     * @param action the operation
     * @return the result, or HTTP 404 if no outbox has such a message
     */
    @WriteOperation
    public WebEndpointResponse<Object> change(@Selector String id, Action action) {
        return respond(() -> {
            long count = all().stream()
                    .filter(outbox -> action == Action.RETRY ? outbox.retry(id) : outbox.cancel(id))
                    .count();
            return count == 0
                    ? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND)
                    : new WebEndpointResponse<>(new Changed(count));
        });
    }

    private static WebEndpointResponse<Object> respond(Supplier<WebEndpointResponse<Object>> operation) {
        try {
            return operation.get();
        } catch (TernMQException e) {
            return new WebEndpointResponse<>(
                    new Failure(String.valueOf(e.getMessage())), WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE);
        }
    }

    private List<OutboxMessages> all() {
        return queues.get().values().stream()
                .map(TernMQ::admin)
                .filter(admin -> admin.outboxLag().isPresent())
                .map(Admin::outbox)
                .toList();
    }

    private static Outbox describe(Lag lag, OutboxMessages messages) {
        return new Outbox(
                lag.messages(),
                lag.age().toString(),
                messages.rejectedCount(),
                messages.rejected(LISTED_MAX).stream()
                        .map(OutboxEndpoint::entry)
                        .toList(),
                messages.delayedCount(),
                messages.delayed(LISTED_MAX).stream().map(OutboxEndpoint::entry).toList());
    }

    private static Entry entry(OutboxMessages.Entry entry) {
        ReceivedMessage message = entry.message();
        return new Entry(
                message.id(),
                entry.sender(),
                message.topic(),
                message.keys(),
                message.sentAt().toString(),
                entry.time().toString(),
                entry.failure().orElse(null));
    }
}
