package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.Retry;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.listener.TernListenerRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;

/** What operators see and do over HTTP. */
@ShopTest
class ActuatorTest {

    private final HttpClient http = HttpClient.newHttpClient();

    @Autowired
    private Environment environment;

    @Autowired
    private TernTemplate template;

    @Autowired
    private TernListenerRegistry registry;

    private String call(HttpRequest.Builder request, String path) throws IOException, InterruptedException {
        return answer(request, path).body();
    }

    private HttpResponse<String> answer(HttpRequest.Builder request, String path)
            throws IOException, InterruptedException {
        URI address = URI.create(
                "http://127.0.0.1:" + environment.getRequiredProperty("local.server.port") + "/actuator/" + path);
        return http.send(request.uri(address).build(), HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void healthNamesQueuesAndListeners() throws IOException, InterruptedException {
        assertThat(call(HttpRequest.newBuilder(), "health/ternmq"))
                .contains("\"ternMQ\":{\"status\":\"UP\"}")
                .contains("\"group\":\"billing\"");
    }

    @Test
    void aGroupThatIsTooFarBehindIsNotHealthy() throws IOException, InterruptedException {
        registry.register("behind", "behind", consumer -> consumer.on("behind", message -> {}))
                .pause();
        template.queue().send(Collections.nCopies(201, Message.to("behind").body("work")));
        HttpResponse<String> behind = answer(HttpRequest.newBuilder(), "health/ternmq");
        assertThat(behind.body()).contains("201 messages wait, and the limit is 200");
        assertThat(behind.statusCode()).isEqualTo(503);
        assertThat(registry.remove("behind")).isTrue();
        assertThat(answer(HttpRequest.newBuilder(), "health/ternmq").statusCode())
                .isEqualTo(200);
    }

    @Test
    void queuesAndListenersAreMeasured() {
        String group = "?tag=messaging.consumer.group.name:unhappy";
        registry.register(
                "unhappy",
                "unhappy",
                consumer -> consumer.retry(Retry.classic().attempts(1)).on("unhappy", message -> {
                    throw new IllegalStateException("on purpose");
                }));
        template.send("unhappy", "work");
        awaitMetric("ternmq.queue.up?tag=queue:ternMQ", 1);
        awaitMetric("ternmq.listener.running" + group, 1);
        awaitMetric("ternmq.listener.dead.letters" + group, 1);
        registry.listener("unhappy").pause();
        template.send("unhappy", "more");
        awaitMetric("ternmq.listener.running" + group, 0);
        awaitMetric("ternmq.listener.lag" + group, 1);
        assertThat(registry.remove("unhappy")).isTrue();
    }

    @Test
    void deadLettersAreListedAndRetried() throws IOException, InterruptedException {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        List<String> handled = new CopyOnWriteArrayList<>();
        registry.register(
                "fragile",
                "fragile",
                consumer -> consumer.retry(Retry.classic().attempts(1)).on("fragile", message -> {
                    if (isBroken.get()) {
                        throw new IllegalStateException("no stock");
                    }
                    handled.add(message.text());
                }));
        String first = template.queue()
                .send(Message.to("fragile").key("k1").body("secret one"))
                .id();
        template.send("fragile", "secret two");
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(call(HttpRequest.newBuilder(), "ternmq/fragile"))
                        .contains("\"deadLetters\":2"));
        assertThat(call(HttpRequest.newBuilder(), "ternmq/fragile/dead-letters"))
                .contains(first, "\"keys\":[\"k1\"]", "no stock", "\"resolved\":false")
                .doesNotContain("secret");

        isBroken.set(false);
        assertThat(answer(post("{}"), "ternmq/fragile/dead-letters/" + first).statusCode())
                .isEqualTo(200);
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(handled).containsExactly("secret one"));
        assertThat(call(post("{\"action\":\"retry\"}"), "ternmq/fragile")).contains("\"deadLetters\":0");
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> assertThat(handled).containsExactly("secret one", "secret two"));

        assertThat(answer(post("{}"), "ternmq/fragile/dead-letters/unknown").statusCode())
                .isEqualTo(404);
        assertThat(answer(HttpRequest.newBuilder(), "ternmq/fragile/other").statusCode())
                .isEqualTo(404);
        assertThat(registry.remove("fragile")).isTrue();
    }

    private static HttpRequest.Builder post(String json) {
        return HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json));
    }

    private void awaitMetric(String metric, double value) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(call(HttpRequest.newBuilder(), "metrics/" + metric))
                        .contains("\"value\":" + value));
    }

    @Test
    void aListenerIsPausedByItsId() throws IOException, InterruptedException {
        HttpRequest.Builder pause = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"pause\"}"));
        assertThat(call(pause, "ternmq/bytes")).contains("\"state\":\"paused\"");
        assertThat(call(HttpRequest.newBuilder(), "ternmq")).contains("\"state\":\"paused\"");
        HttpRequest.Builder resume = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"action\":\"resume\"}"));
        assertThat(call(resume, "ternmq/bytes")).contains("\"state\":\"running\"");
        assertThat(answer(resume, "ternmq/nobody").statusCode()).isEqualTo(404);
    }

    @Test
    void sendsAndListenersAreMeasured() throws IOException, InterruptedException {
        Order answer = template.request("questions", new Order("1", 1), Order.class);
        assertThat(answer.books()).isEqualTo(2);
        assertThat(call(HttpRequest.newBuilder(), "metrics/ternmq.send?tag=messaging.destination.name:questions"))
                .contains("\"COUNT\"");
        assertThat(call(HttpRequest.newBuilder(), "metrics/ternmq.handle?tag=messaging.consumer.group.name:answers"))
                .contains("\"COUNT\"");
    }
}
