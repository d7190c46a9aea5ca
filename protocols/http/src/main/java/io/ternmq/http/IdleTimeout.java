package io.ternmq.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import io.ternmq.protocol.net.UnreadResponses;
import java.util.concurrent.TimeUnit;

/** Replaces Vert.x's idle timeout, which also closes a connection whose client is still reading a large response. */
final class IdleTimeout extends IdleStateHandler {
    private IdleTimeout(long idleMs) {
        super(0, 0, idleMs, TimeUnit.MILLISECONDS);
    }

    static void replaceIn(ChannelPipeline pipeline) {
        ChannelHandlerContext present = pipeline.context(IdleStateHandler.class);
        if (present != null && present.handler() instanceof IdleStateHandler timeout) {
            pipeline.replace(timeout, present.name(), new IdleTimeout(timeout.getAllIdleTimeInMillis()));
        }
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) throws Exception {
        UnreadResponses unread = UnreadResponses.of(context.channel());
        if (unread == null || unread.unreadMs() == 0) {
            super.channelIdle(context, event);
        }
    }
}
