package io.ternmq.bench.compare;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** A TCP proxy on loopback that adds latency in each direction. It reads on while bytes wait, as a long link does. */
final class DelayingProxy implements Closeable {
    private static final int CHUNK_BYTES_MAX = 128 * 1024;
    private static final int CHUNKS_MAX = 128;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket listener;
    private final int targetPort;
    private final LongSupplier delayNs;
    private volatile boolean wasUsed;

    /** Without bytes, it marks the end of the stream. */
    private static final class Chunk {
        final byte[] bytes;
        final long dueNs;

        Chunk(byte[] bytes, long delayNs) {
            this.bytes = bytes;
            this.dueNs = System.nanoTime() + delayNs;
        }
    }

    private interface Task {
        void run() throws IOException, InterruptedException;
    }

    DelayingProxy(int port, int targetPort, LongSupplier delayNs) throws IOException {
        this.listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        this.delayNs = delayNs;
        start(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                start(() -> serve(client));
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    boolean wasUsed() {
        return wasUsed;
    }

    private void serve(Socket client) throws IOException, InterruptedException {
        try (client;
                var target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
            wasUsed = true;
            start(() -> forward(client, target));
            forward(target, client);
        }
    }

    private void forward(Socket from, Socket to) throws IOException, InterruptedException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> link = new ArrayBlockingQueue<>(CHUNKS_MAX);
        start(() -> read(from, link));
        for (Chunk chunk = link.take(); chunk.bytes.length > 0; chunk = link.take()) {
            while (chunk.dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(chunk.dueNs - System.nanoTime());
            }
            to.getOutputStream().write(chunk.bytes);
        }
        to.shutdownOutput();
    }

    private void read(Socket from, BlockingQueue<Chunk> link) throws IOException, InterruptedException {
        byte[] buffer = new byte[CHUNK_BYTES_MAX];
        try {
            var in = from.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                link.put(new Chunk(Arrays.copyOf(buffer, count), delayNs.getAsLong()));
            }
        } finally {
            link.put(new Chunk(new byte[0], 0));
        }
    }

    private void start(Task task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (IOException disconnected) {
                // Expected while nodes start and stop. The other side sees its connection close.
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
