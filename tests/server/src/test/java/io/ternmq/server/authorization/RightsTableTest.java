package io.ternmq.server.authorization;

import static io.ternmq.server.authorization.RequestProbe.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.Credentials;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.server.HttpApi;
import io.ternmq.server.MqttPackets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Aims every request of every protocol at another team's topic and group. The requests come from the protocols' own
 * lists, so a new one fails this test until {@code rights.txt} has its row. Run with {@code -Dtern.docs.write=true} to
 * write that file, and review the difference.
 */
class RightsTableTest {
    private static final Path TABLE = Path.of("src/test/resources/rights.txt");
    private static final String ROW = "%-76s %-12s %s";
    private static final String HEAD = """
            # Written by RightsTableTest, which aims each request at a topic and a group of one team.
            # The users have every right on their own names; the second may also receive in the group *.
            # '-' is any other response: public or filtered data, or an error for an unsupported or incomplete request.
            # No response holds a message, and the topic and the group's offsets stay as they are.
            """ + ROW.formatted("# request", "other team", "group *");
    private static final int MQTT_NOT_AUTHORIZED = 0x87;

    @Test
    void everyRequestHasARowAndNoneReachesTheMessagesOfAnotherTeam(@TempDir Path data) throws Exception {
        Map<String, List<String>> cells = new TreeMap<>();
        try (var server = new SecuredServer(data)) {
            String offsetId = storeMessageAndDeadLetter(server);
            Map<String, RequestProbe> probes = new TreeMap<>(Map.of(
                    "remoting",
                    new RemotingProbe(offsetId),
                    "grpc",
                    new GrpcProbe(),
                    "kafka",
                    new KafkaProbe(),
                    "http",
                    RightsTableTest::http,
                    "mqtt",
                    RightsTableTest::mqtt));
            for (Credentials user : List.of(user(server, "own"), user(server, "*"))) {
                for (Map.Entry<String, RequestProbe> probe : probes.entrySet()) {
                    probe.getValue().sendAll(server, user).forEach((request, response) -> {
                        String name = probe.getKey() + " " + request;
                        assertThat(response).as(name).doesNotContain(Scene.PAYLOAD);
                        cells.computeIfAbsent(name, absent -> new ArrayList<>())
                                .add(response.startsWith(RequestProbe.DENIED) ? "denied" : "-");
                    });
                }
            }
            assertThat(server.admin("GET", "/topics/payroll/messages", "").get("items"))
                    .hasSize(2);
            assertThat(server.adminRemoting.number(RequestCode.QUERY_CONSUMER_OFFSET, TARGET, TARGET, "offset"))
                    .isOne();
        }

        List<String> table = new ArrayList<>(HEAD.lines().toList());
        cells.forEach((request, row) -> table.add(ROW.formatted(request, row.get(0), row.get(1))));
        if (Boolean.getBoolean("tern.docs.write")) {
            Files.write(TABLE, table);
        }
        assertThat(table).containsExactlyElementsOf(Files.readAllLines(TABLE));
    }

    private static String storeMessageAndDeadLetter(SecuredServer server) {
        server.admin("PUT", "/topics/payroll", "{'partitions': 1}");
        server.admin("PUT", "/groups/payroll", "{'retriesMax': 0}");
        server.admin("POST", "/topics/payroll/messages?key=payroll", Scene.PAYLOAD);
        JsonNode taken = server.admin("POST", "/groups/payroll/take?wait=30s&topic=payroll", "");
        server.admin("POST", "/leases/" + taken.findPath("lease").asText() + "/give-back", "");
        SecuredServer.await()
                .ignoreExceptions()
                .until(() ->
                        server.adminRemoting.number(RequestCode.QUERY_CONSUMER_OFFSET, TARGET, TARGET, "offset") == 1);
        server.admin("POST", "/topics/payroll/messages?key=payroll", Scene.PAYLOAD);
        return taken.findPath("offsetId").asText();
    }

    private static Credentials user(SecuredServer server, String receivesIn) {
        var user = new Credentials(receivesIn.equals("*") ? "any" : receivesIn, "the-secret");
        server.admin("PUT", "/users/" + user.accessKey(), """
                {'secret': 'the-secret', 'grants': [
                  {'kind': 'topic', 'pattern': 'own*', 'rights': ['send', 'receive', 'manage']},
                  {'kind': 'group', 'pattern': 'own*', 'rights': ['receive', 'manage']},
                  {'kind': 'group', 'pattern': '%s', 'rights': ['receive']}]}""".formatted(receivesIn));
        return user;
    }

    private static Map<String, String> http(SecuredServer server, Credentials user) throws Exception {
        String token = server.admin("POST", "/tokens", "{'user': '" + user.accessKey() + "'}")
                .path("token")
                .asText();
        var api =
                new HttpApi(server.userHttp, server.fixture.server().httpPorts().get(0), token);
        Map<String, String> responses = new TreeMap<>();
        for (var path : server.admin("GET", "/openapi.json", "").get("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String query = path.getKey().endsWith("/take")
                        ? "?topic=payroll"
                        : path.getKey().contains("/keyed-jobs") ? "?job=payroll" : "";
                String body = path.getKey().endsWith("/reset")
                        ? "{\"topic\": \"payroll\", \"to\": \"latest\"}"
                        : method.equals("POST") && path.getKey().endsWith("/messages") ? "{\"body\": \"forged\"}" : "";
                var response = api.send(method, path.getKey().replaceAll("\\{\\w+}", TARGET) + query, body);
                responses.put(
                        method + " " + path.getKey(), RequestProbe.text(response.statusCode() == 403, response.body()));
            }
        }
        return responses;
    }

    /** These are the packets that name a topic. {@code ClosedServerTest} sends all types. */
    private static Map<String, String> mqtt(SecuredServer server, Credentials user) throws IOException {
        Map<String, byte[]> packets = Map.of(
                "CONNECT with a will",
                        MqttPackets.packet(
                                0x10,
                                "MQTT",
                                5,
                                0xC6,
                                0,
                                0,
                                0,
                                "",
                                0,
                                TARGET,
                                "forged",
                                user.accessKey(),
                                user.secretKey()),
                "PUBLISH", MqttPackets.packet(0x32, TARGET, 0, 1, 0, "forged"),
                "PUBLISH retained", MqttPackets.packet(0x33, TARGET, 0, 1, 0, "forged"),
                "SUBSCRIBE", MqttPackets.packet(0x82, 0, 1, 0, "payroll/#", 1),
                "SUBSCRIBE shared", MqttPackets.packet(0x82, 0, 1, 0, "$share/payroll/payroll/#", 1),
                "UNSUBSCRIBE", MqttPackets.packet(0xA2, 0, 1, 0, "$share/payroll/payroll/#"));
        Map<String, String> responses = new TreeMap<>();
        for (var packet : new TreeMap<>(packets).entrySet()) {
            try (var client = new MqttPackets(
                    server.fixture.server().mqttPorts().get(0), (int) SecuredServer.TIMEOUT.toMillis())) {
                if (!packet.getKey().startsWith("CONNECT")) {
                    client.send(MqttPackets.packet(
                            0x10,
                            "MQTT",
                            5,
                            0xC2,
                            0,
                            0,
                            0,
                            user.accessKey() + responses.size(),
                            user.accessKey(),
                            user.secretKey()));
                    assertThat(client.answer().code()).isZero();
                }
                client.send(packet.getValue());
                int code = client.answer().code();
                responses.put(packet.getKey(), RequestProbe.text(code == MQTT_NOT_AUTHORIZED, code));
            }
        }
        return responses;
    }
}
