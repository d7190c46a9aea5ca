package io.ternmq.remoting.admin;

import io.netty.buffer.Unpooled;
import io.ternmq.node.admin.local.ShardDiagnostics;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** Handles broker-level requests: statistics, configuration, key-value settings and write permission. */
public final class BrokerRequests {

    private final RemotingContext context;
    private final AdminExchanges admin;
    private final long startedMs;

    public BrokerRequests(RemotingContext context, AdminExchanges admin) {
        this.context = context;
        this.admin = admin;
        this.startedMs = context.clock().time();
    }

    public void runtimeStats(Exchange exchange, RemotingFrame request) {
        Map<String, String> identity = ShardDiagnostics.identity(
                exchange.shard(), exchange.connection().principal());
        if (exchange.connection().principal().mayRead()) {
            AdminExchanges.then(
                    exchange,
                    admin.port().runtimeStats(exchange.connection().principal(), startedMs),
                    stats -> exchange.succeed(table(stats, identity)));
        } else {
            exchange.succeed(table(ShardDiagnostics.status(exchange.shard()), identity));
        }
    }

    private static JsonObjectBody table(Map<String, String> statistics, Map<String, String> identity) {
        Map<String, String> table = new TreeMap<>(statistics);
        table.putAll(identity);
        return JsonObjectBody.of("table", table);
    }

    public void settings(Exchange exchange, RemotingFrame request) {
        exchange.begin(ResponseCode.SUCCESS, null).field("version", "{}");
        exchange.end(Unpooled.wrappedBuffer(admin.port().brokerConfig().getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the recent throughput of a topic, group or the broker, by RocketMQ's statistics names. */
    public void traffic(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("statsName");
        String key = request.getRequired("statsKey");
        admin.diagnose(exchange, shard -> shard.traffic(name, key), periods -> {
            if (periods.isEmpty()) {
                exchange.respond(ResponseCode.SYSTEM_ERROR, "unknown statistics name '" + name + "'");
            } else {
                exchange.succeed(JsonObjectBody.of("statsDay", statsItem(periods.get(0)))
                        .with("statsHour", statsItem(periods.get(1)))
                        .with("statsMinute", statsItem(periods.get(2))));
            }
        });
    }

    private static JsonBody statsItem(ShardDiagnostics.Period period) {
        return JsonObjectBody.of("avgpt", period.requests() == 0 ? 0.0 : (double) period.sum() / period.requests())
                .with("sum", period.sum())
                .with("tps", period.perSecond());
    }

    public void putValue(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        String key = request.getRequired("key");
        String value = request.getRequired("value");
        admin.updateServer(exchange, server -> server.keyValues().put(namespace, key, value));
    }

    public void deleteValue(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        String key = request.getRequired("key");
        admin.updateServer(exchange, server -> server.keyValues().remove(namespace, key));
    }

    public void getValue(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        String key = request.getRequired("key");
        admin.onServer(exchange, server -> server.keyValues().get(namespace, key), value -> {
            if (value.isEmpty()) {
                exchange.respond(ResponseCode.QUERY_NOT_FOUND, "no value for '" + key + "' in " + namespace);
            } else {
                exchange.succeed("value", value.get());
            }
        });
    }

    public void listValues(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        admin.onServer(exchange, server -> server.keyValues().list(namespace), found -> {
            if (found.isEmpty()) {
                exchange.respond(ResponseCode.QUERY_NOT_FOUND, "no values in the namespace '" + namespace + "'");
            } else {
                exchange.succeed(JsonObjectBody.of("table", found));
            }
        });
    }

    /** Removes the write permission from all routes so that an operator can drain the server. */
    public void disableWrites(Exchange exchange, RemotingFrame request) {
        offerWrites(exchange, request, false, "wipeTopicCount");
    }

    /** Restores the write permission in all routes. */
    public void enableWrites(Exchange exchange, RemotingFrame request) {
        offerWrites(exchange, request, true, "addTopicCount");
    }

    private void offerWrites(Exchange exchange, RemotingFrame request, boolean offered, String countField) {
        boolean isThisBroker = request.getRequired("brokerName").equals(context.brokerName());
        admin.onShard(
                exchange,
                shard -> {
                    if (!isThisBroker) {
                        return 0;
                    }
                    shard.cluster().offerWrites(offered);
                    return shard.topics().allSettings().size();
                },
                topicCount -> exchange.succeed(countField, topicCount));
    }
}
