package io.ternmq.bench.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/** Frames HTTP requests or responses by Content-Length and emits their first line. */
final class HttpMessages extends ByteToMessageDecoder {
    private static final String LENGTH = "\r\ncontent-length:";
    private static final String HEAD_END = "\r\n\r\n";
    private static final int HEAD_BYTES_MAX = 8_192;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        String head = in.toString(
                        in.readerIndex(), Math.min(in.readableBytes(), HEAD_BYTES_MAX), StandardCharsets.ISO_8859_1)
                .toLowerCase(Locale.ROOT);
        int headEnd = head.indexOf(HEAD_END);
        int length = head.indexOf(LENGTH);
        if (headEnd < 0 || length < 0 || length > headEnd) {
            return;
        }
        int value = length + LENGTH.length();
        int bodyBytes = Integer.parseInt(
                head.substring(value, head.indexOf("\r\n", value)).strip());
        int allBytes = headEnd + HEAD_END.length() + bodyBytes;
        if (in.readableBytes() >= allBytes) {
            in.skipBytes(allBytes);
            out.add(head.substring(0, head.indexOf("\r\n")));
        }
    }
}
