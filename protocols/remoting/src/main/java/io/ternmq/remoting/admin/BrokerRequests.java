package io.ternmq.remoting.admin;

import io.netty.buffer.Unpooled;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Throughput;
import io.ternmq.broker.traffic.Traffic.Direction;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.BrokerIdentity;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.shard.catalog.SettingKey;
import java.nio.charset.StandardCharsets;
import java.util.function.ToLongFunction;

/** Handles broker-level requests: statistics, configuration, key-value settings and write permission. */
public final class BrokerRequests {
    private static final char TOPIC_END = '@';

    private final RemotingContext context;
    private final long startedMs;

    public BrokerRequests(RemotingContext context) {
        this.context = context;
        this.startedMs = context.clock().time();
    }

    public void runtimeStats(Exchange exchange, RemotingFrame request) {
        context.runAdmin(
                exchange,
                adminService -> adminService.serverStats().oldestMs(),
                oldestMs -> exchange.succeed(
                        JsonObjectBody.of("table", BrokerRuntimeStats.of(context, startedMs, oldestMs))));
    }

    public void settings(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = context.identity();
        String settings = "autoCreateSubscriptionGroup=" + context.creation().groups() + "\n"
                + "autoCreateTopicEnable=" + context.creation().topics() + "\n"
                + "brokerClusterName=" + identity.clusterName() + "\n"
                + "brokerIP1=" + identity.address() + "\n"
                + "brokerId=0\n"
                + "brokerName=" + identity.brokerName() + "\n"
                + "listenPort=" + identity.storeHost().port() + "\n";
        exchange.begin(ResponseCode.SUCCESS, null).field("version", "{}");
        exchange.end(Unpooled.wrappedBuffer(settings.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the recent throughput of a topic, group or the broker, by RocketMQ's statistics names. */
    public void traffic(Exchange exchange, RemotingFrame request) {
        String name = request.getRequired("statsName");
        String key = request.getRequired("statsKey");
        Meter.Windows stats = switch (name) {
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" -> context.traffic().stats(Direction.SENT, key, "");
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE" -> ofGroup(Direction.GIVEN, key);
            case "SNDBCK_PUT_NUMS" -> ofGroup(Direction.HANDED_BACK, key);
            case "BROKER_PUT_NUMS" -> context.traffic().allSent();
            case "BROKER_GET_NUMS" -> context.traffic().allDelivered();
            default -> null;
        };
        if (stats == null) {
            exchange.respond(ResponseCode.SYSTEM_ERROR, "unknown statistics name '" + name + "'");
            return;
        }
        ToLongFunction<Throughput> unit = name.endsWith("_SIZE") ? Throughput::bytes : Throughput::messages;
        exchange.succeed(JsonObjectBody.of("statsDay", statsItem(stats.day(), unit))
                .with("statsHour", statsItem(stats.hour(), unit))
                .with("statsMinute", statsItem(stats.minute(), unit)));
    }

    private Meter.Windows ofGroup(Direction direction, String key) {
        int end = key.indexOf(TOPIC_END);
        return end < 0
                ? Meter.Windows.NONE
                : context.traffic().stats(direction, key.substring(0, end), key.substring(end + 1));
    }

    private static JsonBody statsItem(Throughput throughput, ToLongFunction<Throughput> unit) {
        long sum = unit.applyAsLong(throughput);
        return JsonObjectBody.of("avgpt", throughput.calls() == 0 ? 0.0 : (double) sum / throughput.calls())
                .with("sum", sum)
                .with(
                        "tps",
                        throughput.messages() == 0
                                ? 0.0
                                : throughput.messagesPerSecond() * sum / throughput.messages());
    }

    public void putValue(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        String value = request.getRequired("value");
        context.update(exchange, adminService -> {
            adminService.keyValues().put(key.namespace(), key.key(), value);
        });
    }

    public void deleteValue(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        context.update(exchange, adminService -> {
            boolean unused = adminService.keyValues().remove(key.namespace(), key.key());
        });
    }

    public void getValue(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        context.runAdmin(exchange, adminService -> adminService.keyValues().get(key.namespace(), key.key()), value -> {
            if (value.isEmpty()) {
                exchange.respond(
                        ResponseCode.QUERY_NOT_FOUND, "no value for '" + key.key() + "' in " + key.namespace());
            } else {
                exchange.begin(ResponseCode.SUCCESS, null).field("value", value.get());
                exchange.end();
            }
        });
    }

    private static SettingKey key(RemotingFrame request) {
        return new SettingKey(request.getRequired("namespace"), request.getRequired("key"));
    }

    public void listValues(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        context.runAdmin(exchange, adminService -> adminService.keyValues().list(namespace), found -> {
            if (found.isEmpty()) {
                exchange.respond(ResponseCode.QUERY_NOT_FOUND, "no values in the namespace '" + namespace + "'");
            } else {
                exchange.succeed(JsonObjectBody.of("table", found));
            }
        });
    }

    /** Removes the write permission from all routes so that an operator can drain the server. */
    public void disableWrites(Exchange exchange, RemotingFrame request) {
        changeWritePermission(exchange, request, context.broker().writes()::close, "wipeTopicCount");
    }

    /** Restores the write permission in all routes. */
    public void enableWrites(Exchange exchange, RemotingFrame request) {
        changeWritePermission(exchange, request, context.broker().writes()::open, "addTopicCount");
    }

    private void changeWritePermission(Exchange exchange, RemotingFrame request, Runnable change, String countField) {
        boolean isThisBroker =
                request.getRequired("brokerName").equals(context.identity().brokerName());
        if (isThisBroker) {
            change.run();
        }
        exchange.begin(ResponseCode.SUCCESS, null)
                .field(countField, isThisBroker ? context.catalog().topics().size() : 0);
        exchange.end();
    }
}
