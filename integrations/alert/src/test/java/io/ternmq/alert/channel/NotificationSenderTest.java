package io.ternmq.alert.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import io.ternmq.alert.rule.Alert;
import io.ternmq.protocol.request.RejectedException;
import jakarta.mail.MessagingException;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each service gets what its own documentation asks for, and answers as it does. The signatures are Python's. */
class NotificationSenderTest {
    private static final long NOW_MS = 1_700_000_000_123L;
    private static final AlertNotification NOTICE = new AlertNotification(
            "broker-a",
            List.of(new Alert("no-consumer", "billing", Instant.EPOCH, "nobody consumes <at user_id=\"all\"> & co")),
            List.of(),
            List.of());

    private final NotificationSender notificationSender = new NotificationSender(() -> NOW_MS);
    private final List<String> targets = Collections.synchronizedList(new ArrayList<>());
    private final List<JsonNode> bodies = Collections.synchronizedList(new ArrayList<>());
    private volatile int status = 200;
    private volatile String answer = "";
    private HttpServer service;

    @BeforeEach
    void listen() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", this::take);
        service.start();
    }

    @AfterEach
    void close() {
        service.stop(0);
    }

    private void take(HttpExchange exchange) throws IOException {
        targets.add(
                exchange.getRequestURI() + " " + exchange.getRequestHeaders().getOrDefault("Authorization", List.of()));
        bodies.add(new ObjectMapper().readTree(exchange.getRequestBody()));
        byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Location", "/elsewhere");
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    private Channel channel(ChannelKind kind, String secret, String keyword) {
        String url = "http://127.0.0.1:" + service.getAddress().getPort() + "/robot?key=K";
        return new Channel("c", kind, url, secret, keyword, null, true);
    }

    @Test
    void dingTalkGetsTimeAndSignatureInTheAddressAndItsKeywordInTheText() throws DeliveryException {
        answer = "{\"errcode\":0,\"errmsg\":\"ok\"}";
        notificationSender.send(channel(ChannelKind.DINGTALK, "SEC0", "ops"), NOTICE);
        assertThat(targets.get(0))
                .startsWith(
                        "/robot?key=K&timestamp=1700000000123&sign=cuKlGNdV45NGLDEUK%2FaanxeyDeXY4bMG5J3GfJl1D08%3D ");
        assertThat(bodies.get(0).at("/msgtype").textValue()).isEqualTo("text");
        assertThat(bodies.get(0).at("/text/content").textValue())
                .startsWith("ops TernMQ broker-a: 1 alert\nALERT no-consumer: nobody consumes ");
    }

    @Test
    void feishuGetsSecondsAndSignatureInTheBodyAndNoTagsInTheText() throws DeliveryException {
        answer = "{\"code\":0,\"msg\":\"success\"}";
        notificationSender.send(channel(ChannelKind.FEISHU, "S", null), NOTICE);
        JsonNode body = bodies.get(0);
        assertThat(body.at("/timestamp").textValue()).isEqualTo("1700000000");
        assertThat(body.at("/sign").textValue()).isEqualTo("58D73a4lcvAVA/DkNKHqYBEm3lVwDQ0AGlSUNOPhN/4=");
        assertThat(body.at("/msg_type").textValue()).isEqualTo("text");
        assertThat(body.at("/content/text").textValue()).doesNotContain("<at");
    }

    @Test
    void weComGetsAtMost2048Bytes() throws DeliveryException {
        answer = "{\"errcode\":0}";
        List<Alert> many = Collections.nCopies(100, new Alert("disk", "server", Instant.EPOCH, "磁盘满了".repeat(10)));
        notificationSender.send(
                channel(ChannelKind.WECOM, null, "告警"), new AlertNotification("broker-a", many, List.of(), List.of()));
        String text = bodies.get(0).at("/text/content").textValue();
        assertThat(text.getBytes(StandardCharsets.UTF_8).length).isBetween(1_500, 2_048);
        assertThat(text).containsPattern("… and \\d+ more$");
    }

    @Test
    void slackGetsItsThreeCharactersEscaped() throws DeliveryException {
        answer = "ok";
        notificationSender.send(channel(ChannelKind.SLACK, null, null), NOTICE);
        assertThat(bodies.get(0).at("/text").textValue()).contains("&lt;at user_id=\"all\"&gt; &amp; co");
    }

    @Test
    void slacksWorkflowsRespondWithJson() throws DeliveryException {
        answer = "{\"ok\":true}";
        notificationSender.send(channel(ChannelKind.SLACK, null, null), NOTICE);

        answer = "{\"ok\":false,\"error\":\"trigger_not_found\"}";
        assertThatThrownBy(() -> notificationSender.send(channel(ChannelKind.SLACK, null, null), NOTICE))
                .hasMessageContaining("trigger_not_found");
    }

    @Test
    void aWebhookGetsWhatAlertmanagerPostsAndItsToken() throws DeliveryException {
        status = 204;
        notificationSender.send(channel(ChannelKind.WEBHOOK, "T", null), NOTICE);
        assertThat(targets.get(0)).isEqualTo("/robot?key=K [Bearer T]");
        assertThat(bodies.get(0).at("/version").textValue()).isEqualTo("4");
        assertThat(bodies.get(0).at("/alerts/0/labels/alertname").textValue()).isEqualTo("no-consumer");
        assertThat(bodies.get(0).at("/alerts/0/status").textValue()).isEqualTo("firing");
    }

    @Test
    void aWebhooksGroupIsResolvedOnlyWithItsLastAlert() throws DeliveryException {
        Channel channel = channel(ChannelKind.WEBHOOK, null, null);
        List<Alert> billing = List.of(new Alert("behind", "billing", Instant.EPOCH, "text"));
        List<Alert> shipping = List.of(new Alert("behind", "shipping", Instant.EPOCH, "text"));

        notificationSender.send(channel, new AlertNotification("broker-a", List.of(), billing, shipping));
        notificationSender.send(channel, new AlertNotification("broker-a", List.of(), shipping, List.of()));
        notificationSender.send(channel, AlertNotification.test("broker-a"));

        assertThat(bodies)
                .extracting(body -> body.get("groupKey").textValue() + " "
                        + body.get("status").textValue())
                .containsExactly("ternmq/broker-a firing", "ternmq/broker-a resolved", "ternmq/broker-a/test firing");
        assertThat(bodies.get(0).get("alerts"))
                .extracting(alert -> alert.at("/labels/subject").textValue() + " "
                        + alert.get("status").textValue())
                .containsExactly("shipping firing", "billing resolved");
    }

    @Test
    void anErrorCodeInASuccessfulResponseFailsTheDelivery() {
        answer = "{\"errcode\":310000,\"errmsg\":\"sign not match\"}";
        assertThatThrownBy(() -> notificationSender.send(channel(ChannelKind.DINGTALK, "S", null), NOTICE))
                .isInstanceOf(DeliveryException.class)
                .hasMessageContaining("310000")
                .hasMessageNotContaining("key=K");
    }

    @Test
    void redirectsAreNotFollowed() {
        status = 302;
        assertThatThrownBy(() -> notificationSender.send(channel(ChannelKind.WEBHOOK, null, null), NOTICE))
                .hasMessage("HTTP 302");
        assertThat(targets).hasSize(1);
    }

    @Test
    void noAddressGetsMoreThanItsServiceTakesInAMinute() throws DeliveryException {
        status = 204;
        Channel channel = channel(ChannelKind.WEBHOOK, null, null);
        for (int i = 0; i < NotificationRateLimiter.PER_MINUTE_MAX; i++) {
            notificationSender.send(channel, NOTICE);
        }
        assertThatThrownBy(() -> notificationSender.send(channel, NOTICE)).hasMessageContaining("messages a minute");
        assertThat(targets).hasSize(NotificationRateLimiter.PER_MINUTE_MAX);
    }

    @Test
    void connectionFailureIsReportedWithoutTheKey() throws IOException {
        try (var refusing = new Socket()) { // holds the port without listening
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String url = "http://127.0.0.1:" + refusing.getLocalPort() + "/robot?key=K";
            var channel = new Channel("c", ChannelKind.WEBHOOK, url, null, null, null, true);
            assertThatThrownBy(() -> notificationSender.send(channel, NOTICE))
                    .isInstanceOf(DeliveryException.class)
                    .hasMessageStartingWith("ConnectException")
                    .hasMessageNotContaining("key=K");
        }
    }

    @Test
    void mailArrivesWithItsSubjectFromTheAuthenticatedSender()
            throws DeliveryException, MessagingException, IOException {
        GreenMail server = new GreenMail(new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP));
        server.start();
        try {
            server.setUser("ops@example.org", "robot", "pass");
            int port = server.getSmtp().getPort();
            MailServer mail = new MailServer(
                    "127.0.0.1", port, MailSecurity.NONE, "robot", "mq@example.org", List.of("ops@example.org"));
            Channel channel = new Channel("c", ChannelKind.EMAIL, null, "pass", null, mail, true);

            notificationSender.send(channel, NOTICE);

            MimeMessage arrived = server.getReceivedMessages()[0];
            assertThat(arrived.getSubject()).isEqualTo("TernMQ broker-a: 1 alert");
            assertThat(String.valueOf(arrived.getContent())).contains("ALERT no-consumer: nobody consumes <at");

            Channel wrong = new Channel("c", ChannelKind.EMAIL, null, "wrong", null, mail, true);
            assertThatThrownBy(() -> notificationSender.send(wrong, NOTICE))
                    .isInstanceOf(DeliveryException.class)
                    .hasMessageContaining("535");
        } finally {
            server.stop();
        }
    }

    @Test
    void onlyAddressesOfTheWebAreChannels() {
        assertThatThrownBy(() -> new Channel("c", ChannelKind.WEBHOOK, "file:///etc/passwd", null, null, null, true))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("expected: https://");
    }
}
