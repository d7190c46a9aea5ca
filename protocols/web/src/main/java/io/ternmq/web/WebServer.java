package io.ternmq.web;

import io.ternmq.alert.NodeAlerts;
import io.ternmq.broker.account.AccessMode;
import io.ternmq.http.HttpBackend;
import io.ternmq.http.HttpGate;
import io.ternmq.http.HttpServer;
import io.ternmq.http.HttpSettings;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.admin.NodeAdmin;
import io.ternmq.node.messaging.Messaging;
import java.util.List;
import java.util.Objects;

/** The console, REST, metrics, alerts and users over a queue that this process has opened. Thread-safe. */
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
     * @throws io.ternmq.broker.core.CannotListenException if the port is in use
     */
    public static WebServer start(WebOptions options, Node node, NodeAdmin admin) {
        LocalShard shard = Objects.requireNonNull(node.router().metadata().local(), "the queue is closed");
        HttpSettings settings =
                options.http(shard.identity().brokerName(), node.clock().time());
        node.authentication().configure(AccessMode.AUTO, options.keys(), new Bcrypt());
        NodeAlerts.provide(node);
        HttpServer http = HttpServer.start(settings, HttpBackend.of(node, new Messaging(node), admin), HttpGate.OPEN);
        NodeAlerts.start(shard, admin);
        return new WebServer(http, () -> {});
    }

    /** Returns the first port. */
    public int port() {
        return ports().get(0);
    }

    /** Returns the bound ports, in the configured order. */
    public List<Integer> ports() {
        return http.ports();
    }

    /** Closes the ports. The queue stays open. */
    @Override
    public void close() {
        http.close();
        afterClose.run();
    }
}
