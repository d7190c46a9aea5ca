package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.DuplexConnection;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SignedContent;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.NonStandardJson;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingMember;
import io.ternmq.remoting.context.RemotingContext;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Forwards admin requests to consumers and relays their responses unchanged. */
public final class ConsumerRequests {
    private static final String NO_RESPONSE = "the consumer did not respond in time";

    private final RemotingContext context;
    private final AdminExchanges admin;
    private final MessageRequests messages;

    public ConsumerRequests(RemotingContext context, AdminExchanges admin, MessageRequests messages) {
        this.admin = admin;
        this.context = context;
        this.messages = messages;
    }

    /** Ends a forwarded request. Callable from any thread. */
    private interface Completion {
        /**
         * @param rejection the reason why the request failed; null if it succeeded
         * @param response writes the response, on the exchange's event loop
         */
        void complete(@Nullable String rejection, Runnable response);
    }

    public void describe(Exchange exchange, RemotingFrame request) {
        String group = request.getRequired("consumerGroup");
        Member member = member(group, request.get("clientId"));
        Completion done = (rejection, response) -> exchange.resume(response);
        if (member != null && member.connection() instanceof RemotingMember consumer) {
            relay(
                    exchange,
                    consumer,
                    new ClientCall(request.code(), fields(request), ByteBufUtil.getBytes(request.body())),
                    done);
        } else if (member != null && member.connection() instanceof DuplexConnection other) {
            Map<String, String> properties = new TreeMap<>();
            properties.put("PROP_CONSUME_TYPE", "CONSUME_PASSIVELY");
            properties.put(
                    "PROP_CONSUMER_START_TIMESTAMP",
                    Long.toString(context.clock().time()));
            other.describe(
                    group,
                    member,
                    true,
                    report -> respond(
                            exchange,
                            report == null
                                    ? null
                                    : JsonObjectBody.of("properties", properties)
                                            .with("jstack", report.threads()),
                            done));
        } else {
            exchange.respond(ResponseCode.SYSTEM_ERROR, notOnline(group, request));
        }
    }

    /** Makes a consumer consume a message directly. Authorized and audited like the admin interface's operation. */
    public void consume(Exchange exchange, RemotingFrame request) {
        String group = Objects.requireNonNullElse(request.get("consumerGroup"), "");
        String messageId = request.get("msgId");
        Member member = member(group, request.get("clientId"));
        Function<String, Completion> audited =
                audited(exchange, group, member == null ? request.get("clientId") : member.clientId(), messageId);
        Completion done = audited.apply(Objects.requireNonNullElse(request.get("topic"), ""));
        try {
            exchange.connection().principal().requireOperator();
        } catch (RejectedException rejection) {
            done.complete(rejection.detail(), () -> exchange.reject(rejection));
            return;
        }
        var _ = request.getRequired("consumerGroup");
        Map<String, String> fields = fields(request);
        if (member == null || !(member.connection() instanceof DuplexConnection connection)) {
            fail(exchange, ResponseCode.SYSTEM_ERROR, notOnline(group, request), done);
        } else if (messageId != null) {
            fields.put("brokerName", context.brokerName());
            withMessage(exchange, messageId, done, record -> {
                Completion ofTopic = audited.apply(new MessageRecord()
                        .wrap(new UnsafeBuffer(record), 0, record.length)
                        .topic());
                try {
                    context.members().requireDeliver(member, group, record);
                } catch (RejectedException rejection) {
                    ofTopic.complete(rejection.detail(), () -> exchange.reject(rejection));
                    return;
                }
                if (connection instanceof RemotingMember consumer) {
                    relay(exchange, consumer, new ClientCall(exchange.code(), fields, record), ofTopic);
                } else {
                    connection.consume(
                            group,
                            member,
                            record,
                            trial -> respond(exchange, trial == null ? null : consumeResult(trial.verdict()), ofTopic));
                }
            });
        } else if (connection instanceof RemotingMember consumer) {
            relay(
                    exchange,
                    consumer,
                    new ClientCall(request.code(), fields, ByteBufUtil.getBytes(request.body())),
                    done);
        } else {
            fail(
                    exchange,
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                    "this request is not supported for gRPC clients",
                    done);
        }
    }

    /**
     * Returns a function that creates the completion for a given topic. The completion writes the audit entry, then
     * responds.
     */
    private Function<String, Completion> audited(
            Exchange exchange, String group, @Nullable String clientId, @Nullable String messageId) {
        // Read now, because the connection's next request may change it.
        Principal operator = exchange.connection().principal();
        return topic -> (rejection, response) -> admin.port()
                .audit(
                        operator,
                        exchange.connection().address(),
                        AdminCall.of(areas -> areas.members()
                                .consume(
                                        group,
                                        Objects.requireNonNullElse(clientId, ""),
                                        topic,
                                        Objects.requireNonNullElse(messageId, ""))),
                        rejection,
                        () -> exchange.resume(response));
    }

    /** Returns the request's fields without the caller's credentials, which the consumer must not see. */
    private static Map<String, String> fields(RemotingFrame request) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < request.fieldCount(); i++) {
            fields.put(request.fieldName(i), request.fieldValue(i));
        }
        fields.keySet().removeAll(SignedContent.SIGNATURE_FIELDS);
        return fields;
    }

    private static String notOnline(String group, RemotingFrame request) {
        return "the consumer '" + request.get("clientId") + "' of the group '" + group + "' is not online";
    }

    private static JsonBody consumeResult(ConsumerTrial.Verdict verdict) {
        return JsonObjectBody.of("order", false)
                .with("autoCommit", true)
                .with("consumeResult", verdict == ConsumerTrial.Verdict.CONSUMED ? "CR_SUCCESS" : "CR_LATER")
                .with("remark", verdict == ConsumerTrial.Verdict.UNSUPPORTED ? "not supported" : "from gRPC client")
                .with("spentTimeMills", 0);
    }

    private static void respond(Exchange exchange, @Nullable JsonBody body, Completion done) {
        if (body == null) {
            fail(exchange, ResponseCode.CONSUME_MSG_TIMEOUT, NO_RESPONSE, done);
        } else {
            done.complete(null, () -> exchange.succeed(body));
        }
    }

    private static void fail(Exchange exchange, int code, String reason, Completion done) {
        done.complete(reason, () -> exchange.respond(code, reason));
    }

    private @Nullable Member member(String group, @Nullable String clientId) {
        return clientId == null || clientId.isEmpty()
                ? context.members().consumers(group).stream().findFirst().orElse(null)
                : context.members().consumer(group, clientId);
    }

    private void withMessage(Exchange exchange, String messageId, Completion done, Consumer<byte[]> next) {
        try {
            messages.byPosition(
                    exchange,
                    OffsetMessageId.decode(messageId).position(),
                    record -> {
                        byte[] bytes = ByteBufUtil.getBytes(record);
                        record.release();
                        next.accept(bytes);
                    },
                    reason -> fail(exchange, ResponseCode.SYSTEM_ERROR, reason, done));
        } catch (MalformedMessageException e) {
            fail(exchange, ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()), done);
        }
    }

    private static void relay(Exchange exchange, RemotingMember consumer, ClientCall call, Completion done) {
        consumer.connection().call(call, response -> {
            if (response == null) {
                fail(exchange, ResponseCode.CONSUME_MSG_TIMEOUT, NO_RESPONSE, done);
                return;
            }
            int code = response.code();
            String remark = response.remark();
            ByteBuf body = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(response.body()));
            done.complete(code == ResponseCode.SUCCESS ? null : "the consumer responded with code " + code, () -> {
                exchange.begin(code, remark);
                exchange.end(body);
            });
        });
    }

    /** Queries the members of a group for their offsets and aggregates the responses. */
    public void memberOffsets(Exchange exchange, RemotingFrame request) {
        String topic = request.getRequired("topic");
        String name = request.getRequired("group");
        String onlyClient = Objects.requireNonNullElse(request.get("clientAddr"), "");
        List<Member> targets = context.members().consumers(name).stream()
                .filter(member -> onlyClient.isEmpty() || member.clientId().equals(onlyClient))
                .toList();
        if (targets.isEmpty()) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "no consumer of the group '" + name + "' is online");
            return;
        }
        ClientCall call = new ClientCall(
                RequestCode.GET_CONSUMER_STATUS_FROM_CLIENT, Map.of("topic", topic, "group", name), new byte[0]);
        OffsetCollector offsetCollector = new OffsetCollector(exchange, targets.size());
        for (Member member : targets) {
            if (member.connection() instanceof RemotingMember client) {
                client.connection().call(call, response -> offsetCollector.onResponse(member.clientId(), response));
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
                JsonBody body = JsonObjectBody.of("consumerTable", tables).with("messageQueueTable", Map.of());
                exchange.resume(() -> exchange.succeed(body));
            }
        }
    }
}
