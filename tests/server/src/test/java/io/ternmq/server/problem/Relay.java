package io.ternmq.server.problem;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Opens a server's port at a second loopback address, like a firewall's rule that forwards it. */
final class Relay implements AutoCloseable {
    static final String HOST = "127.0.0.2";

    private final ServerSocket listener;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Relay(int port) throws IOException {
        listener = new ServerSocket(port, 0, InetAddress.getByName(HOST));
        var _ = threads.submit(() -> {
            while (true) {
                Socket client = listener.accept();
                var server = new Socket(InetAddress.getLoopbackAddress(), port);
                copy(client, server);
                copy(server, client);
            }
        });
    }

    int port() {
        return listener.getLocalPort();
    }

    private void copy(Socket from, Socket to) {
        var _ = threads.submit(() -> {
            try (to) {
                return from.getInputStream().transferTo(to.getOutputStream());
            }
        });
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdown();
    }
}
