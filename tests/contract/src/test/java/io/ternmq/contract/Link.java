package io.ternmq.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP relay to a local database. Closing it is what the database sees when a process is killed. */
final class Link implements AutoCloseable {

    private final ServerSocket listener;
    private final String url;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

    Link(String databaseUrl) {
        int port = URI.create(databaseUrl.substring("jdbc:".length())).getPort();
        try {
            listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        url = databaseUrl.replace(":" + port + '/', ":" + listener.getLocalPort() + '/');
        start(() -> {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                var database = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.add(client);
                sockets.add(database);
                start(() -> forward(client, database));
                start(() -> forward(database, client));
            }
        });
    }

    String url() {
        return url;
    }

    private void forward(Socket from, Socket to) throws IOException {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            if (!listener.isClosed()) {
                from.getInputStream().transferTo(to.getOutputStream());
            }
        } finally {
            sockets.remove(from);
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        var thread = new Thread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // by either side, or by the link
                    }
                },
                "link");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        try {
            listener.close();
            for (Socket socket : sockets) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
