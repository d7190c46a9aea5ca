package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.broker.core.InspectableConsumer;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SignedContent;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.NonStandardJson;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingConnection;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.command.RejectedException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards admin requests to consumers and relays their responses unchanged. */
public final class ConsumerRequests {
    private static final String NO_RESPONSE = "the consumer did not respond in time";

    private final RemotingContext context;
    private final MessageRequests messages;

    public ConsumerRequests(RemotingContext context, MessageRequests messages) {
        this.context = context;
        this.messages = messages;
    }

    /** Requests a consumer's running info, or makes it consume a message directly. */
    public void forward(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        Member member = member(group, request.get("clientId"));
        if (member != null && member.connection() instanceof InspectableConsumer other) {
            forward(exchange, request, member, other);
        } else if (member != null && member.connection() instanceof RemotingConnection consumer) {
            forward(exchange, request, member, consumer);
        } else {
            exchange.respond(
                    ResponseCode.SYSTEM_ERROR,
                    "the consumer '" + request.get("clientId") + "' of the group '" + group + "' is not online");
        }
    }

    private void forward(Exchange exchange, RemotingFrame request, Member member, RemotingConnection consumer) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < request.fieldCount(); i++) {
            fields.put(request.fieldName(i), request.fieldValue(i));
        }
        fields.keySet()
                .removeAll(
                        SignedContent
                                .SIGNATURE_FIELDS); // These are the caller's credentials, which the consumer must not
        // see.
        String messageId = request.get("msgId");
        int code = request.code();
        if (code == RequestCode.CONSUME_MESSAGE_DIRECTLY && messageId != null) {
            fields.put("brokerName", context.identity().brokerName());
            withMessage(
                    exchange,
                    request,
                    member,
                    record -> call(exchange, consumer, new ClientCall(code, fields, record)));
        } else {
            call(exchange, consumer, new ClientCall(code, fields, ByteBufUtil.getBytes(request.body())));
        }
    }

    /** Translates the request and response for a consumer that uses another protocol. */
    private void forward(Exchange exchange, RemotingFrame request, Member member, InspectableConsumer consumer) {
        String messageId = request.get("msgId");
        if (request.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY && messageId != null) {
            withMessage(
                    exchange,
                    request,
                    member,
                    record -> consumer.consume(
                            record, verdict -> respond(exchange, verdict == null ? null : consumeResult(verdict))));
        } else if (request.code() == RequestCode.GET_CONSUMER_RUNNING_INFO) {
            Map<String, String> properties = new TreeMap<>();
            properties.put("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY");
            properties.put(
                    "PROP_CONSUMER_START_TIMESTAMP",
                    Long.toString(context.clock().time()));
            consumer.threadStack(stack -> respond(
                    exchange,
                    stack == null
                            ? null
                            : JsonObjectBody.of("properties", properties).with("jstack", stack)));
        } else {
            exchange.respond(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "this request is not supported for gRPC clients");
        }
    }

    private static JsonBody consumeResult(ConsumerTrial.Verdict verdict) {
        return JsonObjectBody.of("order", false)
                .with("autoCommit", true)
                .with("consumeResult", verdict == ConsumerTrial.Verdict.CONSUMED ? "CR_SUCCESS" : "CR_LATER")
                .with("remark", verdict == ConsumerTrial.Verdict.UNSUPPORTED ? "not supported" : "from gRPC client")
                .with("spentTimeMills", 0);
    }

    /** Callable from any thread. */
    private static void respond(Exchange exchange, @Nullable JsonBody body) {
        exchange.resume(() -> {
            if (body == null) {
                exchange.respond(ResponseCode.CONSUME_MSG_TIMEOUT, NO_RESPONSE);
            } else {
                exchange.succeed(body);
            }
        });
    }

    private @Nullable Member member(String group, @Nullable String clientId) {
        Member member;
        if (clientId == null || clientId.isEmpty()) {
            ConsumerGroupView members = context.members().consumers(group);
            member = members == null ? null : members.members().get(0);
        } else {
            member = context.members().consumer(group, clientId);
        }
        return member;
    }

    private void withMessage(Exchange exchange, RemotingFrame request, Member member, Consumer<byte[]> next) {
        String messageId = request.getRequired("msgId");
        String group = request.getRequired("consumerGroup");
        try {
            messages.byPosition(exchange, OffsetMessageId.decode(messageId).position(), record -> {
                byte[] bytes = ByteBufUtil.getBytes(record);
                record.release();
                try {
                    context.members().requireDeliver(member, group, bytes);
                } catch (RejectedException rejection) {
                    exchange.reject(rejection);
                    return;
                }
                next.accept(bytes);
            });
        } catch (MalformedMessageException e) {
            exchange.respond(ResponseCode.INVALID_PARAMETER, e.getMessage());
        }
    }

    private static void call(Exchange exchange, RemotingConnection consumer, ClientCall call) {
        consumer.call(call, response -> exchange.resume(relay(exchange, response)));
    }

    private static Runnable relay(Exchange exchange, @Nullable RemotingFrame response) {
        if (response == null) {
            return () -> exchange.respond(ResponseCode.CONSUME_MSG_TIMEOUT, NO_RESPONSE);
        }
        int code = response.code();
        String remark = response.remark();
        ByteBuf body = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(response.body()));
        return () -> {
            exchange.begin(code, remark);
            exchange.end(body);
        };
    }

    /** Queries the members of a group for their offsets and aggregates the responses. */
    public void memberOffsets(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String name = request.getRequired("group");
        String onlyClient = Objects.requireNonNullElse(request.get("clientAddr"), "");
        ConsumerGroupView group = context.members().consumers(name);
        List<Member> targets = group == null
                ? List.of()
                : group.members().stream()
                        .filter(member ->
                                onlyClient.isEmpty() || member.clientId().equals(onlyClient))
                        .toList();
        if (targets.isEmpty()) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "no consumer of the group '" + name + "' is online");
            return;
        }
        ClientCall call = new ClientCall(
                RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, Map.of("topic", topic, "group", name), new byte[0]);
        OffsetCollector offsetCollector = new OffsetCollector(exchange, targets.size());
        for (Member member : targets) {
            if (member.connection() instanceof RemotingConnection client) {
                client.call(call, response -> offsetCollector.onResponse(member.clientId(), response));
            } else {
                offsetCollector.onResponse(member.clientId(), null);
            }
        }
    }

    /** Responds once every member has replied or failed. Thread-safe, because members are on different event loops. */
    private static final class OffsetCollector {
        private final Exchange exchange;
        private final Map<String, JsonBody> tables = new TreeMap<>();
        private int pendingCount;

        OffsetCollector(Exchange exchange, int count) {
            this.exchange = exchange;
            this.pendingCount = count;
        }

        synchronized void onResponse(String clientId, @Nullable RemotingFrame response) {
            if (response != null && response.code() == ResponseCode.SUCCESS) {
                String table = NonStandardJson.tableOf(response.body().toString(StandardCharsets.UTF_8));
                tables.put(clientId, json -> json.writeRawValue(table));
            }
            pendingCount--;
            if (pendingCount == 0) {
                respond(exchange, JsonObjectBody.of("consumerTable", tables).with("messageQueueTable", Map.of()));
            }
        }
    }
}
