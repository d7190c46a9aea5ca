package io.ternmq.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;

/**
 * Declines the upgrade to HTTP/2 for a request with a body, which then stays on HTTP/1.1. Vert.x would switch protocols
 * before it has read the body. curl then stops uploading, and both sides wait until the idle timeout.
 */
final class UpgradeFilter extends ChannelInboundHandlerAdapter {
    private UpgradeFilter() {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request
                && request.headers().containsValue(HttpHeaderNames.UPGRADE, "h2c", true)
                && request.decoderResult().isSuccess()
                && (HttpUtil.getContentLength(request, 0L) > 0 || HttpUtil.isTransferEncodingChunked(request))) {
            request.headers().remove(HttpHeaderNames.UPGRADE);
        }
        ctx.fireChannelRead(message);
    }

    /**
     * Puts the filter behind the HTTP/1 decoder. Vert.x adds that decoder once a byte differs from HTTP/2's preface, and
     * has no hook before its upgrade. This handler therefore passes on one byte at a time until the decoder is there.
     */
    static final class Installer extends ChannelInboundHandlerAdapter {
        private static final int PREFACE_BYTES = 24;

        private int passedBytes;

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof ByteBuf bytes) {
                while (bytes.isReadable() && !ctx.isRemoved()) {
                    ctx.fireChannelRead(bytes.readRetainedSlice(1));
                    install(ctx);
                }
                if (!bytes.isReadable()) {
                    var _ = bytes.release();
                    return;
                }
            }
            ctx.fireChannelRead(message);
        }

        private void install(ChannelHandlerContext ctx) {
            ChannelHandlerContext decoder = ctx.pipeline().context(HttpRequestDecoder.class);
            if (decoder != null) {
                ctx.pipeline().addAfter(decoder.name(), null, new UpgradeFilter());
            }
            if ((decoder != null || ++passedBytes == PREFACE_BYTES) && !ctx.isRemoved()) {
                ctx.pipeline().remove(this);
            }
        }
    }
}
