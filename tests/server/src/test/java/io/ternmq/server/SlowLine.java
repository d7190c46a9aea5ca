package io.ternmq.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A TCP relay that passes on one direction at 100 KB a second for some seconds, and then at full speed. */
final class SlowLine implements AutoCloseable {
    private static final int STEP_BYTES = 5_000;
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Ten seconds. */
    private static final int SLOW_STEPS = 200;

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final Socket server = new Socket();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Relays one connection only, so that a client cannot hide a disconnect by reconnecting. */
    SlowLine(int serverPort, boolean isUploadSlow) throws IOException {
        server.setReceiveBufferSize(STEP_BYTES);
        var _ = threads.submit(() -> {
            try (Socket client = listener.accept()) {
                listener.close();
                server.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), serverPort));
                var unusedUpload = threads.submit(() -> copy(client, server, isUploadSlow));
                return copy(server, client, !isUploadSlow);
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private static long copy(Socket from, Socket to, boolean isSlow) throws IOException {
        byte[] step = new byte[STEP_BYTES];
        for (long bytes = 0; isSlow && bytes < (long) SLOW_STEPS * STEP_BYTES; ) {
            int count = from.getInputStream().read(step);
            if (count < 0) {
                break;
            }
            to.getOutputStream().write(step, 0, count);
            bytes += count;
            LockSupport.parkNanos(STEP_NS * count / STEP_BYTES);
        }
        return from.getInputStream().transferTo(to.getOutputStream());
    }

    @Override
    public void close() throws IOException {
        listener.close();
        server.close();
        threads.shutdownNow();
    }
}
