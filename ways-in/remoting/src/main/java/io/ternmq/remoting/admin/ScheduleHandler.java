package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RequestHandler;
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
public final class ScheduleHandler implements RequestHandler {
    private final BrokerAccess access;

    public ScheduleHandler(BrokerAccess access) {
        this.access = access;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String action = request.getRequired("action");
        String name = Objects.requireNonNullElse(request.get("name"), "");
        CompletableFuture<List<Map<String, String>>> unused = access.broker()
                .textRequests()
                .ask(exchange.connection().principal(), ScheduleRequests.SUBJECT, action, name, fields(request.body()))
                .whenComplete((found, failure) -> {
                    Completion answer = failure == null
                            ? () -> exchange.succeed(JsonObject.of("schedules", found))
                            : () -> exchange.refuse(refusal(failure));
                    exchange.replies().run(answer.otherwise(exchange::fail));
                });
    }

    private static Map<String, String> fields(ByteBuf body) {
        byte[] bytes = ByteBufUtil.getBytes(body);
        return MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static RefusedException refusal(Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof RefusedException refused
                ? refused
                : new RefusedException(Refusal.FAILED, "schedules: internal error, see the server log");
    }
}
