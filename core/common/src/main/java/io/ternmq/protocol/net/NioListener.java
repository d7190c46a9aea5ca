package io.ternmq.protocol.net;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;

/** The listening socket of a server without epoll. {@link WriteProgress} can watch the connections that it accepts. */
public final class NioListener extends NioServerSocketChannel {

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
        SocketChannel socket = javaChannel().accept();
        if (socket == null) {
            return 0;
        }
        try {
            accepted.add(new Accepted(this, socket));
            return 1;
        } catch (RuntimeException | Error failure) {
            socket.close();
            throw failure;
        }
    }

    static final class Accepted extends NioSocketChannel {
        private Accepted(NioListener listener, SocketChannel socket) {
            super(listener, socket);
        }

        /** Makes the next flush write what the socket takes, even if the kernel has not reported it as writable. */
        void stopWaitingForRoom() {
            clearOpWrite();
        }
    }
}
