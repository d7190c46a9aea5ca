package io.ternmq.http.messaging;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.node.SiteGate;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerConnection;

/** Sends the clients of HTTP's messaging away from a fenced site. */
public final class FencedOperations {
    static final Problem PROBLEM = Problem.of(503, "site-fenced", "The site is fenced", SiteGate.REASON);

    private FencedOperations() {}

    /** Returns the operation in a form that a fenced site rejects. */
    public static Operation guard(Operation operation, HttpMessaging messaging) {
        SiteGate gate = messaging.siteGate();
        return gate == null
                ? operation
                : operation.withHandler(call -> {
                    if (gate.isClosed()) {
                        sendAway(call);
                    } else {
                        operation.handler().accept(call);
                    }
                });
    }

    /** Closes the connection, because a client would otherwise keep it after its name or load balancer has moved on. */
    private static void sendAway(HttpCall call) {
        HttpConnection connection = call.request().connection();
        if (call.request().version() == HttpVersion.HTTP_2) {
            call.problem(PROBLEM);
            var _ = connection.shutdown(); // its other requests still get their responses
        } else {
            call.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            call.problem(PROBLEM);
            Channel channel =
                    ((HttpServerConnection) connection).channelHandlerContext().channel();
            var _ = channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        }
    }
}
