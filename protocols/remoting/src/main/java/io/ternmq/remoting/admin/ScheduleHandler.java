package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Handles the TernMQ-specific request for schedules. The header has an {@code action} and usually a {@code name}; the
 * body has the schedule's definition, encoded like message properties. The response lists the affected schedules as
 * JSON.
 */
public final class ScheduleHandler implements RemotingHandler {
    private final RemotingContext context;

    public ScheduleHandler(RemotingContext context) {
        this.context = context;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String action = request.getRequired("action");
        String name = Objects.requireNonNullElse(request.get("name"), "");
        CompletableFuture<List<Map<String, String>>> unused = context.broker()
                .genericRequests()
                .dispatch(
                        exchange.connection().principal(),
                        ScheduleRequests.SUBJECT,
                        action,
                        name,
                        fields(request.body()))
                .whenComplete((found, failure) -> {
                    Completion respond = failure == null
                            ? () -> exchange.succeed(JsonObjectBody.of("schedules", found))
                            : () -> exchange.reject(toRejection(failure));
                    exchange.replies().run(respond.otherwise(exchange::fail));
                });
    }

    private static Map<String, String> fields(ByteBuf body) {
        byte[] bytes = ByteBufUtil.getBytes(body);
        return MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static RejectedException toRejection(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof RejectedException rejected
                ? rejected
                : new RejectedException(ErrorCode.FAILED, "schedules: internal error, see the server log");
    }
}
