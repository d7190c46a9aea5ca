package io.ternmq.remoting.body;

import com.fasterxml.jackson.core.JsonParser;
import io.ternmq.admin.GroupAdmin.Backoff;
import io.ternmq.node.admin.local.ShardDiagnostics;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A retry policy in RocketMQ's JSON format. Omitted values use RocketMQ's defaults: 5 s doubling up to 2 h
 * (exponential), or the classic delay levels (customized).
 */
final class RetryPolicyJson {
    private static final String EXPONENTIAL = "EXPONENTIAL";
    private static final String CUSTOMIZED = "CUSTOMIZED";

    private RetryPolicyJson() {}

    static JsonBody of(Backoff policy) {
        if (policy.multiplier() > 0) {
            return JsonObjectBody.of(
                            "exponentialRetryPolicy",
                            JsonObjectBody.of("initial", policy.initialMs())
                                    .with("max", policy.maxMs())
                                    .with("multiplier", policy.multiplier()))
                    .with("type", EXPONENTIAL);
        }
        return JsonObjectBody.of(
                        "customizedRetryPolicy",
                        policy.delaysMs() != null ? JsonObjectBody.of("next", policy.delaysMs()) : null)
                .with("type", CUSTOMIZED);
    }

    /** @throws BodyFormatException if the policy is invalid */
    static Backoff parse(JsonParser json) throws IOException {
        Builder builder = new Builder();
        try {
            JsonStreams.readFields(json, builder::field);
            return builder.toPolicy();
        } catch (IllegalArgumentException e) {
            throw new BodyFormatException("groupRetryPolicy: " + e.getMessage(), e);
        }
    }

    private static final class Builder {
        private String type = CUSTOMIZED;
        private @Nullable Backoff exponential;
        private @Nullable Backoff custom;

        void field(String field, JsonParser value) throws IOException {
            switch (field) {
                case "type" -> type = value.getText();
                case "exponentialRetryPolicy" -> exponential = parseExponential(value);
                case "customizedRetryPolicy" -> custom = parseCustom(value);
                default -> {}
            }
        }

        Backoff toPolicy() {
            Backoff chosen = switch (type) {
                case EXPONENTIAL -> exponential;
                case CUSTOMIZED -> custom;
                default ->
                    throw new IllegalArgumentException(
                            "type: '" + type + "' (expected: " + EXPONENTIAL + " or " + CUSTOMIZED + ")");
            };
            return chosen == null ? Backoff.CLASSIC : chosen;
        }
    }

    private static Backoff parseExponential(JsonParser json) throws IOException {
        long[] values = {5_000, 7_200_000, 2};
        JsonStreams.readFields(json, (name, value) -> {
            switch (name) {
                case "initial" -> values[0] = value.getValueAsLong();
                case "max" -> values[1] = value.getValueAsLong();
                case "multiplier" -> values[2] = value.getValueAsLong();
                default -> {}
            }
        });
        return checked(new Backoff(null, values[0], values[1], values[2]));
    }

    private static @Nullable Backoff parseCustom(JsonParser json) throws IOException {
        @Nullable Backoff[] custom = {null};
        JsonStreams.readFields(json, (name, value) -> {
            if (name.equals("next")) {
                List<Long> delaysMs = JsonStreams.readArray(value, JsonParser::getValueAsLong);
                custom[0] = checked(new Backoff(delaysMs, 0, 0, 0));
            }
        });
        return custom[0];
    }

    private static Backoff checked(Backoff backoff) {
        ShardDiagnostics.check(backoff);
        return backoff;
    }
}
