package io.ternmq.server;

import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Servers in this process over one new database. */
public final class DatabaseServers implements AutoCloseable {

    private static final AtomicInteger COUNT = new AtomicInteger();

    private final Path folder;
    private final String url;
    private final List<StoreServer> running = new ArrayList<>();

    public DatabaseServers(DatabaseServer database, Path folder) {
        this.folder = folder;
        this.url = database.createDatabase("served" + COUNT.incrementAndGet());
    }

    /** PostgreSQL, and MySQL or else MariaDB. */
    static List<DatabaseKind> kinds() {
        return List.of(
                DatabaseKind.POSTGRESQL, DatabaseKind.MYSQL.isInstalled() ? DatabaseKind.MYSQL : DatabaseKind.MARIADB);
    }

    public String url() {
        return url;
    }

    public StoreServer start(String... settings) throws IOException {
        String[] all = Stream.concat(
                        Stream.of(
                                "store.url=" + url,
                                "store.settings=beat=1s",
                                "access.key-file=" + folder.resolve("access.key")),
                        Stream.of(settings))
                .toArray(String[]::new);
        StoreServer server =
                StoreServer.start(ServerFixture.settings(folder.resolve("data" + COUNT.incrementAndGet()), all));
        running.add(server);
        return server;
    }

    static HttpApi api(StoreServer server, String token) {
        return new HttpApi(server.httpPorts().get(0), token);
    }

    void stop(StoreServer server) {
        running.remove(server);
        server.close();
    }

    @Override
    public void close() {
        running.forEach(StoreServer::close);
    }
}
