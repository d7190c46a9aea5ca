package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.ConsumerReport.Held;
import io.ternmq.admin.ConsumerReport.Pace;
import io.ternmq.admin.ConsumerReport.Wanted;
import io.ternmq.admin.ConsumerTrial;
import io.ternmq.admin.ConsumerTrial.Verdict;
import io.ternmq.protocol.member.TopicSubscription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Parses consumers' responses to admin requests. */
public final class ConsumerReportBody {
    private static final List<String> PLAIN_FIELDS = List.of("properties", "subscriptionSet", "statusTable");

    private ConsumerReportBody() {}

    /** Parses a consumer's running info. Missing parts are empty. */
    public static ConsumerReport report(ByteBuf body) {
        String text = body.toString(StandardCharsets.UTF_8);
        StringBuilder plain = new StringBuilder("{\"jstack\":")
                .append(Objects.requireNonNullElse(NonStandardJson.extractString(text, "jstack"), "null"));
        for (String field : PLAIN_FIELDS) {
            String value = NonStandardJson.extract(text, field);
            if (value != null) {
                plain.append(",\"").append(field).append("\":").append(value);
            }
        }
        Builder builder = new Builder();
        read(plain.append('}').toString(), builder::field);
        List<Held> held = new ArrayList<>();
        for (String table : List.of("mqTable", "mqPopTable")) {
            List<String> parts = NonStandardJson.keysAndValues(
                    Objects.requireNonNullElse(NonStandardJson.extract(text, table), "{}"));
            for (int i = 0; i + 1 < parts.size(); i += 2) {
                held.add(queueState(fields(parts.get(i)), fields(parts.get(i + 1))));
            }
        }
        return new ConsumerReport(builder.settings, builder.subscriptions, held, builder.topicRates, builder.threads);
    }

    /** Returns only the subscriptions of a consumer's running info. */
    public static List<TopicSubscription> subscriptionsOf(ByteBuf body) {
        String set = NonStandardJson.extract(body.toString(StandardCharsets.UTF_8), "subscriptionSet");
        ByteBuf object = Unpooled.copiedBuffer("{\"subscriptionSet\":" + set + "}", StandardCharsets.UTF_8);
        return JsonStreams.readList(object, "subscriptionSet", new SubscriptionJson.Reader());
    }

    /** Parses the result of a consume-directly request. */
    public static ConsumerTrial consumeResult(ByteBuf body) {
        Map<String, String> fields = fields(body.toString(StandardCharsets.UTF_8));
        String result = fields.getOrDefault("consumeResult", "");
        Verdict verdict = switch (result) {
            case "CR_SUCCESS", "CR_COMMIT" -> Verdict.CONSUMED;
            default -> Verdict.FAILED;
        };
        String remark = fields.get("remark");
        return new ConsumerTrial(
                verdict,
                remark == null && verdict == Verdict.FAILED ? result : remark,
                number(fields, "spentTimeMills"));
    }

    private static Held queueState(Map<String, String> queue, Map<String, String> state) {
        return new Held(
                queue.getOrDefault("topic", ""),
                (int) number(queue, "queueId"),
                state.containsKey("commitOffset") ? number(state, "commitOffset") : null,
                number(state, state.containsKey("waitAckCount") ? "waitAckCount" : "cachedMsgCount"),
                Boolean.parseBoolean(state.get("locked")),
                Boolean.parseBoolean(state.get("droped")),
                time(number(state, state.containsKey("lastPopTimestamp") ? "lastPopTimestamp" : "lastPullTimestamp")),
                time(number(state, "lastConsumeTimestamp")),
                queue.get("brokerName"),
                null);
    }

    private static @Nullable Instant time(long ms) {
        return ms == 0 ? null : Instant.ofEpochMilli(ms);
    }

    private static long number(Map<String, String> fields, String name) {
        try {
            return Long.parseLong(fields.getOrDefault(name, "0"));
        } catch (NumberFormatException e) {
            throw new BodyFormatException("body: " + name + " is " + fields.get(name) + " (expected: a number)", e);
        }
    }

    private static Map<String, String> fields(String object) {
        Map<String, String> fields = new HashMap<>();
        read(object, (name, value) -> {
            if (value.currentToken().isScalarValue()) {
                fields.put(name, value.getText());
            }
        });
        return fields;
    }

    private static void read(String object, JsonStreams.FieldReader reader) {
        JsonStreams.readObject(Unpooled.copiedBuffer(object, StandardCharsets.UTF_8), reader);
    }

    private static final class Builder {
        private final Map<String, String> settings = new TreeMap<>();
        private final List<Wanted> subscriptions = new ArrayList<>();
        private final List<Pace> topicRates = new ArrayList<>();
        private @Nullable String threads;

        void field(String name, JsonParser value) throws IOException {
            switch (name) {
                case "jstack" -> threads = value.getText();
                case "properties" ->
                    JsonStreams.readFields(value, (setting, text) -> {
                        if (text.currentToken().isScalarValue()) {
                            settings.put(setting, text.getText());
                        }
                    });
                case "subscriptionSet" ->
                    JsonStreams.readArray(value, new SubscriptionJson.Reader())
                            .forEach(one -> subscriptions.add(new Wanted(one.topic(), one.expression())));
                case "statusTable" ->
                    JsonStreams.readFields(value, (topic, status) -> topicRates.add(rates(topic, status)));
                default -> {}
            }
        }

        private static Pace rates(String topic, JsonParser status) throws IOException {
            Map<String, Double> rates = new HashMap<>();
            JsonStreams.readFields(status, (name, value) -> rates.put(name, value.getValueAsDouble()));
            return new Pace(
                    topic,
                    rates.getOrDefault("pullTPS", 0.0),
                    rates.getOrDefault("consumeOKTPS", 0.0),
                    rates.getOrDefault("consumeFailedTPS", 0.0),
                    rates.getOrDefault("consumeFailedMsgs", 0.0).longValue(),
                    rates.getOrDefault("consumeRT", 0.0),
                    rates.getOrDefault("pullRT", 0.0));
        }
    }
}
