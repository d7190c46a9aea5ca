package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ternmq.broker.access.AskedConsumer;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.member.ConsumerGroupView;
import io.ternmq.broker.member.Member;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SignedContent;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.ClientText;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.ClientConnection;
import io.ternmq.remoting.connection.Exchange;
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
    private static final String NO_ANSWER = "the consumer did not respond in time";

    private final BrokerAccess access;
    private final MessageRequests messages;

    public ConsumerRequests(BrokerAccess access, MessageRequests messages) {
        this.access = access;
        this.messages = messages;
    }

    /** Requests a consumer's running info, or makes it consume a message directly. */
    public void ask(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        Member member = member(group, request.get("clientId"));
        if (member != null && member.connection() instanceof AskedConsumer other) {
            ask(exchange, request, member, other);
        } else if (member != null && member.connection() instanceof ClientConnection consumer) {
            ask(exchange, request, member, consumer);
        } else {
            exchange.answer(
                    ResponseCode.SYSTEM_ERROR,
                    "the consumer '" + request.get("clientId") + "' of the group '" + group + "' is not online");
        }
    }

    private void ask(Exchange exchange, RemotingFrame request, Member member, ClientConnection consumer) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < request.fieldCount(); i++) {
            fields.put(request.fieldName(i), request.fieldValue(i));
        }
        fields.keySet().removeAll(SignedContent.OWN_FIELDS); // These are the caller's credentials, which the consumer must not see.
        String messageId = request.get("msgId");
        int code = request.code();
        if (code == RequestCode.CONSUME_MESSAGE_DIRECTLY && messageId != null) {
            fields.put("brokerName", access.identity().brokerName());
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
    private void ask(Exchange exchange, RemotingFrame request, Member member, AskedConsumer consumer) {
        String messageId = request.get("msgId");
        if (request.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY && messageId != null) {
            withMessage(
                    exchange,
                    request,
                    member,
                    record -> consumer.consume(
                            record, verdict -> answer(exchange, verdict == null ? null : tried(verdict))));
        } else if (request.code() == RequestCode.GET_CONSUMER_RUNNING_INFO) {
            Map<String, String> properties = new TreeMap<>();
            properties.put("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY");
            properties.put(
                    "PROP_CONSUMER_START_TIMESTAMP",
                    Long.toString(access.clock().time()));
            consumer.threadStack(stack -> answer(
                    exchange,
                    stack == null
                            ? null
                            : JsonObject.of("properties", properties).with("jstack", stack)));
        } else {
            exchange.answer(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "this request is not supported for gRPC clients");
        }
    }

    private static JsonBody tried(AskedConsumer.Verdict verdict) {
        return JsonObject.of("order", false)
                .with("autoCommit", true)
                .with("consumeResult", verdict == AskedConsumer.Verdict.CONSUMED ? "CR_SUCCESS" : "CR_LATER")
                .with("remark", verdict == AskedConsumer.Verdict.UNSUPPORTED ? "not supported" : "from gRPC client")
                .with("spentTimeMills", 0);
    }

    /** Callable from any thread. */
    private static void answer(Exchange exchange, @Nullable JsonBody body) {
        exchange.replies().run(() -> {
            if (body == null) {
                exchange.answer(ResponseCode.CONSUME_MSG_TIMEOUT, NO_ANSWER);
            } else {
                exchange.succeed(body);
            }
        });
    }

    private @Nullable Member member(String group, @Nullable String clientId) {
        Member member;
        if (clientId == null || clientId.isEmpty()) {
            ConsumerGroupView members = access.membership().consumers(group);
            member = members == null ? null : members.members().get(0);
        } else {
            member = access.membership().consumer(group, clientId);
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
                    access.broker().consumerQuestions().requireDeliver(member, group, bytes);
                } catch (RefusedException why) {
                    exchange.refuse(why);
                    return;
                }
                next.accept(bytes);
            });
        } catch (MalformedMessageException e) {
            exchange.answer(ResponseCode.INVALID_PARAMETER, e.getMessage());
        }
    }

    private static void call(Exchange exchange, ClientConnection consumer, ClientCall call) {
        consumer.call(call, answer -> exchange.replies().run(passOn(exchange, answer)));
    }

    private static Completion passOn(Exchange exchange, @Nullable RemotingFrame answer) {
        if (answer == null) {
            return () -> exchange.answer(ResponseCode.CONSUME_MSG_TIMEOUT, NO_ANSWER);
        }
        int code = answer.code();
        String remark = answer.remark();
        ByteBuf body = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(answer.body()));
        return () -> {
            exchange.begin(code, remark);
            exchange.end(body);
        };
    }

    /** Queries the members of a group for their offsets and aggregates the responses. */
    public void positions(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String name = request.getRequired("group");
        String onlyClient = Objects.requireNonNullElse(request.get("clientAddr"), "");
        ConsumerGroupView group = access.membership().consumers(name);
        List<Member> asked = group == null
                ? List.of()
                : group.members().stream()
                        .filter(member ->
                                onlyClient.isEmpty() || member.clientId().equals(onlyClient))
                        .toList();
        if (asked.isEmpty()) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, "no consumer of the group '" + name + "' is online");
            return;
        }
        ClientCall call = new ClientCall(
                RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, Map.of("topic", topic, "group", name), new byte[0]);
        Positions positions = new Positions(exchange, asked.size());
        for (Member member : asked) {
            if (member.connection() instanceof ClientConnection client) {
                client.call(call, answer -> positions.told(member.clientId(), answer));
            } else {
                positions.told(member.clientId(), null);
            }
        }
    }

    /** Responds once every member has replied or failed. Thread-safe, because members are on different event loops. */
    private static final class Positions {
        private final Exchange exchange;
        private final Map<String, JsonBody> tables = new TreeMap<>();
        private int missing;

        Positions(Exchange exchange, int count) {
            this.exchange = exchange;
            this.missing = count;
        }

        synchronized void told(String clientId, @Nullable RemotingFrame answer) {
            if (answer != null && answer.code() == ResponseCode.SUCCESS) {
                String table = ClientText.tableOf(answer.body().toString(StandardCharsets.UTF_8));
                tables.put(clientId, json -> json.writeRawValue(table));
            }
            missing--;
            if (missing == 0) {
                answer(exchange, JsonObject.of("consumerTable", tables).with("messageQueueTable", Map.of()));
            }
        }
    }
}
