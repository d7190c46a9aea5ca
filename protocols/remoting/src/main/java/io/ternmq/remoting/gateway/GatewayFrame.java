package io.ternmq.remoting.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A response or request that the gateway sends to the client.
 *
 * @param fields the header fields; the map may be modified
 */
record GatewayFrame(int code, @Nullable String remark, Map<String, String> fields, ByteBuf body) {

    /** Takes ownership of the frame's body. */
    static GatewayFrame of(RemotingFrame frame) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (int i = 0; i < frame.fieldCount(); i++) {
            fields.put(frame.fieldName(i), frame.fieldValue(i));
        }
        return new GatewayFrame(frame.code(), frame.remark(), fields, frame.body());
    }

    static GatewayFrame error(int code, @Nullable String remark) {
        return new GatewayFrame(code, remark, new LinkedHashMap<>(), Unpooled.EMPTY_BUFFER);
    }

    boolean isSuccess() {
        return code == ResponseCode.SUCCESS;
    }

    /** Releases the former body. */
    GatewayFrame withBody(ByteBuf newBody) {
        body.release();
        return new GatewayFrame(code, remark, fields, newBody);
    }

    /** Returns the body with one character per byte, so that it can be edited without decoding. */
    String text() {
        return body.toString(StandardCharsets.ISO_8859_1);
    }

    GatewayFrame withText(String text) {
        return withBody(Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
