package io.ternmq.remoting.admin;

import io.netty.buffer.Unpooled;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.traffic.Flow;
import io.ternmq.broker.traffic.Meter;
import io.ternmq.broker.traffic.Traffic.Direction;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.access.BrokerIdentity;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.connection.Exchange;
import java.nio.charset.StandardCharsets;
import java.util.function.ToLongFunction;

/** Handles broker-level requests: statistics, configuration, key-value settings and write permission. */
public final class BrokerRequests {
    private static final char TOPIC_END = '@';

    private final BrokerAccess access;
    private final long startedMs;

    public BrokerRequests(BrokerAccess access) {
        this.access = access;
        this.startedMs = access.clock().time();
    }

    public void figures(Exchange exchange, RemotingFrame request) {
        access.manage(
                exchange,
                desk -> desk.condition().oldestMs(),
                oldestMs -> exchange.succeed(JsonObject.of("table", BrokerFigures.of(access, startedMs, oldestMs))));
    }

    public void settings(Exchange exchange, RemotingFrame request) {
        BrokerIdentity identity = access.identity();
        String settings = "autoCreateSubscriptionGroup=" + access.creation().groups() + "\n"
                + "autoCreateTopicEnable=" + access.creation().topics() + "\n"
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
        Meter.Figures figures = switch (name) {
            case "TOPIC_PUT_NUMS", "TOPIC_PUT_SIZE" -> access.traffic().figures(Direction.SENT, key, "");
            case "GROUP_GET_NUMS", "GROUP_GET_SIZE" -> ofGroup(Direction.GIVEN, key);
            case "SNDBCK_PUT_NUMS" -> ofGroup(Direction.HANDED_BACK, key);
            case "BROKER_PUT_NUMS" -> access.traffic().allSent();
            case "BROKER_GET_NUMS" -> access.traffic().allGiven();
            default -> null;
        };
        if (figures == null) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, "unknown statistics name '" + name + "'");
            return;
        }
        ToLongFunction<Flow> unit = name.endsWith("_SIZE") ? Flow::bytes : Flow::messages;
        exchange.succeed(JsonObject.of("statsDay", flow(figures.day(), unit))
                .with("statsHour", flow(figures.hour(), unit))
                .with("statsMinute", flow(figures.minute(), unit)));
    }

    private Meter.Figures ofGroup(Direction direction, String key) {
        int end = key.indexOf(TOPIC_END);
        return end < 0
                ? Meter.Figures.NONE
                : access.traffic().figures(direction, key.substring(0, end), key.substring(end + 1));
    }

    private static JsonBody flow(Flow flow, ToLongFunction<Flow> unit) {
        long sum = unit.applyAsLong(flow);
        return JsonObject.of("avgpt", flow.calls() == 0 ? 0.0 : (double) sum / flow.calls())
                .with("sum", sum)
                .with("tps", flow.messages() == 0 ? 0.0 : flow.messagesPerSecond() * sum / flow.messages());
    }

    public void putValue(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        String value = request.getRequired("value");
        access.change(exchange, desk -> {
            String unused = desk.keyValues().put(key, value);
        });
    }

    public void deleteValue(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        access.change(exchange, desk -> {
            boolean unused = desk.keyValues().remove(key);
        });
    }

    public void value(Exchange exchange, RemotingFrame request) {
        SettingKey key = key(request);
        access.manage(exchange, desk -> desk.keyValues().get(key), value -> {
            if (value.isEmpty()) {
                exchange.answer(ResponseCode.QUERY_NOT_FOUND, "no value for '" + key.key() + "' in " + key.namespace());
            } else {
                exchange.begin(ResponseCode.SUCCESS, null).field("value", value.get());
                exchange.end();
            }
        });
    }

    private static SettingKey key(RemotingFrame request) {
        return new SettingKey(request.getRequired("namespace"), request.getRequired("key"));
    }

    public void values(Exchange exchange, RemotingFrame request) {
        String namespace = request.getRequired("namespace");
        access.manage(exchange, desk -> desk.keyValues().in(namespace), found -> {
            if (found.isEmpty()) {
                exchange.answer(ResponseCode.QUERY_NOT_FOUND, "no values in the namespace '" + namespace + "'");
            } else {
                exchange.succeed(JsonObject.of("table", found));
            }
        });
    }

    /** Removes the write permission from all routes so that an operator can drain the server. */
    public void closeForWriting(Exchange exchange, RemotingFrame request) {
        writing(exchange, request, access.broker().writes()::close, "wipeTopicCount");
    }

    /** Restores the write permission in all routes. */
    public void openForWriting(Exchange exchange, RemotingFrame request) {
        writing(exchange, request, access.broker().writes()::open, "addTopicCount");
    }

    private void writing(Exchange exchange, RemotingFrame request, Runnable change, String countField) {
        boolean isMeant =
                request.getRequired("brokerName").equals(access.identity().brokerName());
        if (isMeant) {
            change.run();
        }
        exchange.begin(ResponseCode.SUCCESS, null)
                .field(countField, isMeant ? access.catalog().topics().size() : 0);
        exchange.end();
    }
}
