package io.ternmq.client.send;

import io.ternmq.client.route.RouteCache;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.protocol.remoting.SendRequest;

/** Writes the header of a send request: single-letter fields in RocketMQ's order. */
final class SendFields {

    private static final byte[] NONE = {};

    private SendFields() {}

    static RequestWriter write(RequestWriter out, int code, SendContext context, WireMessage encoded) {
        return write(out, code, context, encoded, encoded.properties());
    }

    /**
     * Writes the header of a batch, which has no properties. It asks the server to omit the message ids from the
     * response, because the client already knows them.
     */
    static RequestWriter writeBatch(RequestWriter out, int code, SendContext context, WireMessage first) {
        return write(out, code, context, first, NONE).field("m", "true").field(SendRequest.WITHOUT_IDS, "true");
    }

    private static RequestWriter write(
            RequestWriter out, int code, SendContext context, WireMessage encoded, byte[] properties) {
        RequestWriter request = out.begin(code)
                .field("a", context.producerGroup())
                .field("b", encoded.partition().topic())
                .field("c", RouteCache.TEMPLATE_TOPIC)
                .field("d", RouteCache.NEW_TOPIC_PARTITIONS)
                .field("e", encoded.partition().id())
                .field("f", encoded.sysFlag())
                .field("g", encoded.bornMs())
                .field("h", encoded.flag())
                .field("i", properties)
                .field("j", 0)
                .field("k", "false")
                .field("n", encoded.partition().broker());
        return encoded.routeSize() == 0 ? request : request.field(SendRequest.ROUTE_SIZE, encoded.routeSize());
    }
}
