package io.ternmq.cluster.proxy;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.ternmq.protocol.limit.OutboundMemory;

/** Sizes the reads from the leader, whose buffers stay in this node's memory until the client has taken them. */
final class WindowedReads extends DefaultMaxMessagesRecvByteBufAllocator {
    private static final int READ_BYTES_MAX = 64 * 1024;

    private final OutboundMemory memory;

    WindowedReads(OutboundMemory memory) {
        this.memory = memory;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                return memory.windowBytes(READ_BYTES_MAX);
            }
        };
    }
}
