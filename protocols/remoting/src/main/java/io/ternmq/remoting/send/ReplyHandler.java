package io.ternmq.remoting.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.connection.RemotingMember;
import io.ternmq.remoting.context.RemotingContext;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Forwards a reply to the producer that awaits it (request-reply). The reply is pushed directly and not stored, and
 * its sender learns whether it arrived.
 */
public final class ReplyHandler implements RemotingHandler {
    private final RemotingContext context;
    private final SendRequest send;

    public ReplyHandler(RemotingContext context, NameCache names) {
        this.context = context;
        this.send = new SendRequest(names);
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        send.read(request);
        Map<String, String> properties =
                MessageProperties.parse(send.properties(), 0, send.properties().capacity());
        String clientId = properties.get(PropertyNames.REPLY_TO_CLIENT);
        if (clientId == null) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "the reply has no property " + PropertyNames.REPLY_TO_CLIENT);
            return;
        }
        Member member = context.members().producer(clientId);
        if (member == null || !(member.connection() instanceof RemotingMember requester)) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "the requesting producer '" + clientId + "' is not online");
            return;
        }
        context.members().requireReply(exchange.connection(), member);
        long nowMs = context.clock().time();
        properties.put(PropertyNames.PUSH_REPLY_TIME, Long.toString(nowMs));
        ClientCall call = new ClientCall(
                RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                fields(exchange, properties, nowMs),
                ByteBufUtil.getBytes(request.body()));
        int queueId = Math.max(0, send.queueId());
        requester
                .connection()
                .call(call, response -> exchange.resume(replyResult(exchange, response, clientId, queueId)));
    }

    private Map<String, String> fields(Exchange exchange, Map<String, String> properties, long nowMs) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("producerGroup", send.producerGroup());
        fields.put("topic", send.topic());
        fields.put("defaultTopic", send.defaultTopic());
        fields.put("defaultTopicQueueNums", Integer.toString(send.defaultTopicQueues()));
        fields.put("queueId", Integer.toString(send.queueId()));
        fields.put("sysFlag", Integer.toString(send.sysFlag()));
        fields.put("bornTimestamp", Long.toString(send.bornTimestamp()));
        fields.put("flag", Integer.toString(send.flag()));
        fields.put("properties", new String(MessageProperties.format(properties), UTF_8));
        fields.put("reconsumeTimes", Integer.toString(send.reconsumeTimes()));
        fields.put("unitMode", Boolean.toString(send.unitMode()));
        fields.put("bornHost", exchange.connection().remoteAddress());
        fields.put("storeHost", context.storeHost().toString());
        fields.put("storeTimestamp", Long.toString(nowMs));
        return fields;
    }

    private static Runnable replyResult(
            Exchange exchange, @Nullable RemotingFrame response, String clientId, int queueId) {
        if (response == null || response.code() != ResponseCode.SUCCESS) {
            String reason = response == null ? "did not accept the reply in time" : "could not accept the reply";
            return () -> exchange.respond(ResponseCode.SYSTEM_ERROR, "the producer '" + clientId + "' " + reason);
        }
        return () -> {
            exchange.begin(ResponseCode.SUCCESS, null)
                    .field("msgId", "0")
                    .field("queueId", queueId)
                    .field("queueOffset", 0);
            exchange.end();
        };
    }
}
