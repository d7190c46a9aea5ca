package io.ternmq.bench.mqtt;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The connections of one measurement, served by the calling thread. Not thread-safe. */
final class LoadConnections implements AutoCloseable {
    private static final long SILENCE_MAX_MS = 60_000;
    private static final int SOURCE_ADDRESS_COUNT = 64;

    private final Selector selector = Selector.open();
    private final ByteBuffer in = ByteBuffer.allocateDirect(256 * 1_024);
    private final int port;
    private int openedCount;

    long connectedCount;
    long subscribedCount;
    long acknowledgedCount;
    long receivedCount;

    @Nullable
    Consumer<byte[]> payloadHandler;

    LoadConnections(int port) throws IOException {
        this.port = port;
    }

    LoadConnection open() throws IOException {
        SocketChannel channel = SocketChannel.open();
        // Rotate the source address, because one loopback address has only about 28,000 ephemeral ports.
        byte[] source = {127, 0, 0, (byte) (1 + openedCount++ % SOURCE_ADDRESS_COUNT)};
        channel.bind(new InetSocketAddress(InetAddress.getByAddress(source), 0));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        SelectionKey key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        LoadConnection connection = new LoadConnection(this, channel, key);
        key.attach(connection);
        return connection;
    }

    /** Waits until at least one connection is ready, then serves all ready connections. */
    void poll() throws IOException {
        if (selector.select(SILENCE_MAX_MS) == 0) {
            throw new IOException("no response for " + SILENCE_MAX_MS + " ms; received: " + receivedCount);
        }
        serve();
    }

    /** Serves the connections that are ready, without waiting. */
    void pollNow() throws IOException {
        selector.selectNow();
        serve();
    }

    private void serve() throws IOException {
        for (SelectionKey key : selector.selectedKeys()) {
            LoadConnection connection = (LoadConnection) key.attachment();
            if (key.isReadable()) {
                connection.read(in);
            }
            connection.flush();
        }
        selector.selectedKeys().clear();
    }

    void await(BooleanSupplier condition) throws IOException {
        while (!condition.getAsBoolean()) {
            poll();
        }
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
