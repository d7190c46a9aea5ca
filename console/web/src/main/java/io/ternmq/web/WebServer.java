package io.ternmq.web;

import io.ternmq.alert.NodeAlerts;
import io.ternmq.embedded.EmbeddedNode;
import io.ternmq.engine.Engine;
import io.ternmq.http.HttpBackend;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.http.HttpSettings;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.web.database.DatabaseBackend;
import java.util.Objects;

/** Provides the console, REST API, metrics, alerts and users for a queue that this process has opened. Thread-safe. */
public final class WebServer implements AutoCloseable {

    private final HttpServer http;
    private final Runnable afterClose;

    private WebServer(HttpServer http, Runnable afterClose) {
        this.http = http;
        this.afterClose = afterClose;
    }

    /**
     * Serves an embedded queue. Call once per node. Alerts are evaluated until the node is closed.
     *
     * @throws io.ternmq.protocol.net.CannotListenException if the port is in use
     */
    public static WebServer start(WebOptions options, EmbeddedNode queue) {
        Node node = queue.node();
        NodeAdmin admin = queue.admin();
        LocalShard shard = Objects.requireNonNull(node.router().metadata().local(), "the queue is closed");
        HttpSettings settings =
                options.http(shard.identity().brokerName(), node.clock().time());
        node.configureAccess(AccessMode.AUTO, options.keys(), new Bcrypt());
        queue.measureSends();
        queue.serveAlerts(NodeAlerts::of);
        HttpServer http = HttpServer.start(settings, HttpBackend.of(node, queue.messaging(), admin), HttpGate.OPEN);
        NodeAlerts.start(shard, admin);
        return new WebServer(http, () -> {});
    }

    /**
     * Serves a queue in a database.
     *
     * @param engine the queue's engine, from {@code EngineMQ.engineOf}
     * @throws io.ternmq.protocol.net.CannotListenException if the port is in use
     */
    public static WebServer start(WebOptions options, Engine engine) {
        String name = engine.serverAdmin().shards().get(0);
        var database = new DatabaseBackend(
                (JdbcEngine) engine,
                new DatabaseBackend.Options(
                        name,
                        AccessMode.AUTO,
                        options.keys(),
                        new Bcrypt(),
                        MemoryBudget.ofHeap(),
                        options.directory(),
                        false,
                        null));
        try {
            return new WebServer(
                    HttpServer.start(options.http(name, engine.clock().millis()), database.http(), HttpGate.OPEN),
                    database::close);
        } catch (RuntimeException failure) {
            database.close();
            throw failure;
        }
    }

    public int port() {
        return http.ports().get(0);
    }

    /** Closes the ports. The queue stays open. */
    @Override
    public void close() {
        http.close();
        afterClose.run();
    }
}
