package io.ternmq.alert.channel;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ternmq.admin.ChannelKind;
import io.ternmq.alert.rule.Alert;
import io.ternmq.alert.rule.RuleViolation;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats a notification for each HTTP-based service, sends it, and interprets the response. */
final class ChatMessage {
    private static final ObjectMapper JSON = JsonMapper.builder().build();
    private static final int WECOM_BYTES_MAX = 2_048;
    private static final int TEXT_BYTES_MAX = 12_000;
    private static final int RESPONSE_CHARS_MAX = 300;

    private ChatMessage() {}

    static void send(Channel channel, AlertNotification notification, long nowMs)
            throws IOException, DeliveryException {
        String url = Objects.requireNonNull(channel.url());
        String secret = channel.secret();
        WebPost.Response response = WebPost.send(
                channel.kind() == ChannelKind.DINGTALK && secret != null ? Signature.dingTalk(url, secret, nowMs) : url,
                JSON.writeValueAsBytes(body(channel, notification, nowMs)),
                channel.kind() == ChannelKind.WEBHOOK ? secret : null);
        String problem = problem(channel.kind(), response);
        if (problem != null) {
            throw new DeliveryException(problem);
        }
    }

    private static ObjectNode body(Channel channel, AlertNotification notification, long nowMs) {
        ObjectNode body = JSON.createObjectNode();
        switch (channel.kind()) {
            case DINGTALK, WECOM ->
                body.put("msgtype", "text").putObject("text").put("content", text(channel, notification));
            case FEISHU -> {
                if (channel.secret() != null) {
                    String timestamp = Signature.feishuTimestamp(nowMs);
                    body.put("timestamp", timestamp).put("sign", Signature.feishu(channel.secret(), timestamp));
                }
                // Replace the less-than sign; otherwise the text could contain a tag that mentions everyone in the
                // chat.
                body.put("msg_type", "text")
                        .putObject("content")
                        .put("text", text(channel, notification).replace('<', '‹'));
            }
            case SLACK ->
                body.put(
                        "text",
                        text(channel, notification)
                                .replace("&", "&amp;")
                                .replace("<", "&lt;")
                                .replace(">", "&gt;"));
            default -> alertmanager(body, channel, notification, nowMs);
        }
        return body;
    }

    private static String text(Channel channel, AlertNotification notification) {
        String keyword = channel.keyword() == null ? "" : channel.keyword() + " ";
        int bytesMax = channel.kind() == ChannelKind.WECOM ? WECOM_BYTES_MAX : TEXT_BYTES_MAX;
        return keyword + notification.text(bytesMax - keyword.length() * 3);
    }

    /**
     * Uses version 4 of the Alertmanager webhook payload, so that any Alertmanager receiver works. Receivers keep one
     * incident for each group key, and close it at the status "resolved". The payload therefore lists every firing
     * alert of the group, and a test has a key of its own.
     */
    private static void alertmanager(ObjectNode body, Channel channel, AlertNotification notification, long nowMs) {
        List<Alert> firing = new ArrayList<>(notification.firing());
        firing.addAll(notification.unchanged());
        if (notification.isTest()) {
            firing.add(new Alert("test", RuleViolation.SERVER, Instant.ofEpochMilli(nowMs), notification.title()));
        }
        body.put("version", "4")
                .put("groupKey", "ternmq/" + notification.server() + (notification.isTest() ? "/test" : ""))
                .put("truncatedAlerts", 0)
                .put("status", firing.isEmpty() ? "resolved" : "firing")
                .put("receiver", channel.name())
                .put("externalURL", "");
        body.putObject("groupLabels");
        body.putObject("commonLabels").put("server", notification.server());
        body.putObject("commonAnnotations").put("title", notification.title());
        ArrayNode alerts = body.putArray("alerts");
        firing.forEach(alert -> add(alerts, notification, alert, "firing", "0001-01-01T00:00:00Z"));
        String now = Instant.ofEpochMilli(nowMs).toString();
        notification.resolved().forEach(alert -> add(alerts, notification, alert, "resolved", now));
    }

    private static void add(ArrayNode alerts, AlertNotification notification, Alert alert, String status, String end) {
        ObjectNode one = alerts.addObject();
        one.put("status", status);
        one.putObject("labels")
                .put("alertname", alert.rule())
                .put("subject", alert.subject())
                .put("server", notification.server());
        one.putObject("annotations").put("summary", alert.text());
        one.put("startsAt", alert.since().toString()).put("endsAt", end).put("generatorURL", "");
        one.put("fingerprint", Integer.toHexString(alert.key().hashCode()));
    }

    /** Returns the error, or null. HTTP 200 is not enough: most services report acceptance in the body. */
    private static @Nullable String problem(ChannelKind kind, WebPost.Response response) {
        boolean isAccepted = response.status() / 100 == 2
                && switch (kind) {
                    case DINGTALK, WECOM -> isZero(response.body(), "errcode");
                    case FEISHU -> isZero(response.body(), "code") || isZero(response.body(), "StatusCode");
                    case SLACK ->
                        response.body().strip().equals("ok")
                                || field(response.body(), "ok").booleanValue();
                    default -> true;
                };
        String text = response.body().strip();
        String shown = text.substring(0, Math.min(text.length(), RESPONSE_CHARS_MAX));
        return isAccepted ? null : "HTTP " + response.status() + (shown.isEmpty() ? "" : ": " + shown);
    }

    private static boolean isZero(String json, String name) {
        JsonNode code = field(json, name);
        return code.isNumber() && code.asInt() == 0;
    }

    private static JsonNode field(String json, String name) {
        try {
            return JSON.readTree(json).path(name);
        } catch (JsonProcessingException noJson) {
            return JSON.missingNode();
        }
    }
}
