package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.admin.problem.ProblemKind;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The identity and the rights of devices, with Mosquitto's clients. The user valve may publish to readings. */
@Tag("slow")
class MqttFleetTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final String SECRET = "the-secret-of-valve";

    private final AtomicLong aheadMs = new AtomicLong();

    @TempDir
    private Path folder;

    private ServerFixture server;
    private HttpApi api;

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aMessageCarriesItsUserAndHasItsClientIdAsTheKey() throws Exception {
        start("mqtt.record-user=true", "mqtt.client-id-as-key=true");

        publish("-V 5 -i v7 -q 1 -t readings/a -D publish user-property MQTT_USER admin")
                .success();
        publish("-i v7 -q 2 -t readings/b").success();
        publish("-i v7 -q 1 -t $delayed/1/readings/c").success();
        publish("-i v7 -q 1 -r -t $delayed/1/readings/d").success();

        await().atMost(PATIENCE).until(() -> readings().size() == 4);
        assertThat(readings()).allSatisfy(message -> {
            assertThat(message.at("/properties/MQTT_USER").asText()).isEqualTo("valve");
            assertThat(message.at("/keys/0").asText()).isEqualTo("v7");
        });
        assertThat(readings().stream().map(message -> message.get("partition")).distinct())
                .hasSize(1);

        String resend =
                "topics/readings/messages/" + readings().get(0).get("id").asText() + "/resend";
        api.text("POST", resend, "{}");
        api.text("POST", resend, "{\"properties\": {\"MQTT_USER\": \"admin\"}}");
        assertThat(readings())
                .as("an unchanged copy keeps the user")
                .map(message -> message.at("/properties/MQTT_USER").asText())
                .containsExactlyInAnyOrder("valve", "valve", "valve", "valve", "valve", "");
    }

    @Test
    void aBoundClientIdBeginsWithTheNameOfItsUser() throws Exception {
        start("mqtt.bind-client-ids=true");

        publish("-i valve -q 1 -t readings/a").success();
        publish("-i valve~2 -q 1 -t readings/a").success();
        publish("-V 5 -q 1 -t readings/a").success();

        assertThat(publish("-i valve2 -q 1 -t readings/a").output()).containsIgnoringCase("identifier rejected");
        assertThat(publish("-V 5 -i pump -q 1 -t readings/a").output()).containsIgnoringCase("identifier not valid");
        assertThat(readings())
                .noneMatch(message -> message.get("properties").has("MQTT_USER"))
                .map(message -> message.at("/properties/MQTT_CLIENT").asText().replaceAll("-.*", ""))
                .containsExactlyInAnyOrder("valve", "valve~2", "valve~auto");
    }

    @Test
    void aForbiddenPublishDisconnectsAnMqtt3ClientAndIsAProblem() throws Exception {
        start();
        publish("-V 5 -i told -q 1 -t alarms/7");
        assertThat(forbiddenPublishes()).isEmpty();

        assertThat(publish("-i v7 -q 1 -t alarms/7").status()).isNotZero();

        assertThat(forbiddenPublishes()).singleElement().asString().contains("1 rejected", "'v7' to 'alarms/7'");
        aheadMs.set(Duration.ofMinutes(4).toMillis());
        await().atMost(PATIENCE).until(() -> forbiddenPublishes().isEmpty());
    }

    @Test
    void aSettingDropsForbiddenPublishesButNotThoseToAReadOnlyTopic() throws Exception {
        start("mqtt.drop-forbidden=true");

        publish("-i v7 -q 1 -t alarms/7 --repeat 2").success();
        publish("-i v8 -q 2 -t $SYS/x --repeat 2").success();

        assertThat(forbiddenPublishes())
                .singleElement()
                .asString()
                .contains("4 dropped", "'v7' to 'alarms/7'", "'v8' to '$SYS/x'");
        assertThat(api.text("GET", "/metrics", "")).containsPattern("\"mqtt-not-authorized\"\\S* 4");
        assertThat(api.send("GET", "topics/alarms", "").statusCode()).isEqualTo(404);
        assertThat(publish("-V 5 -i v7 -q 1 -t alarms/7").output()).containsIgnoringCase("not authorized");
        api.text("PUT", "topics/readings", "{\"writable\": false}");
        assertThat(publish("-i v7 -q 1 -t readings/a").status()).isNotZero();
    }

    private void start(String... settings) throws Exception {
        server = ServerFixture.start(
                folder,
                () -> System.currentTimeMillis() + aheadMs.get(),
                Stream.concat(Stream.of("grpc.enabled=false"), Stream.of(settings))
                        .toArray(String[]::new));
        var anonymous = new HttpApi(server.server().httpPorts().get(0), "");
        String admin = "{\"role\": \"admin\", \"password\": \"lovelace\"}";
        anonymous.text("PUT", "users/admin", admin);
        String cookie = anonymous
                .send("POST", "login", "{\"user\": \"admin\", \"password\": \"lovelace\"}")
                .headers()
                .firstValue("set-cookie")
                .orElseThrow();
        var request = anonymous
                .request("POST", "tokens", "{\"user\": \"admin\"}")
                .header("Cookie", cookie.substring(0, cookie.indexOf(';')));
        String token = anonymous
                .client()
                .send(request.build(), BodyHandlers.ofString())
                .body();
        api = new HttpApi(
                anonymous.port(),
                new ObjectMapper().readTree(token).get("token").asText());
        api.text("PUT", "users/valve", """
                {"secret": "%s", "grants": [{"kind": "topic", "pattern": "readings", "rights": ["send"]}]}""".formatted(SECRET));
    }

    private Mosquitto.Result publish(String arguments) throws Exception {
        return Mosquitto.pub(
                server.server().mqttPorts().get(0), ("-u valve -P " + SECRET + " -m x " + arguments).split(" ", -1));
    }

    private List<JsonNode> readings() throws Exception {
        return items(api.get("topics/readings/messages?limit=100").get("items"));
    }

    private List<String> forbiddenPublishes() throws Exception {
        return items(api.get("health").get("problems")).stream()
                .filter(problem -> problem.get("kind").asText().equals(ProblemKind.FORBIDDEN_PUBLISH.code()))
                .map(problem -> problem.get("detail").asText())
                .toList();
    }

    private static List<JsonNode> items(JsonNode array) {
        return StreamSupport.stream(array.spliterator(), false).toList();
    }
}
