package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.TernMQ;
import io.ternmq.embedded.EmbeddedNode;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.web.WebOptions;
import io.ternmq.web.WebServer;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link HttpContract} on a server, on databases and on an embedded queue; {@link ClusterHttpTest} does so on three shards. */
class HttpContractTest {
    private static ServerFixture fixture;

    @BeforeAll
    static void start(@TempDir Path folder) {
        fixture = ServerFixture.start(folder);
    }

    @AfterAll
    static void close() {
        fixture.close();
    }

    @Test
    void aRequestIdOfADeletedTopicSuppressesNothingInItsSuccessor() throws Exception {
        var api = new HttpApi(fixture.server().httpPorts().get(0), "");
        String send = "topics/recreated/messages?request-id=1&delay=1h";
        api.text("POST", send, "{\"body\":\"\"}");
        api.text("DELETE", "topics/recreated", "");

        JsonNode receipt = api.json("POST", send, "{\"body\":\"\"}");

        assertThat(api.get("timed-messages?topic=recreated").findValuesAsText("id"))
                .containsExactly(receipt.get("id").asText());
        assertThat(api.json("POST", send, "{\"body\":\"\"}")).isEqualTo(receipt);
    }

    @TestFactory
    Stream<DynamicTest> keepsTheContract() throws Exception {
        return new HttpContract(new HttpApi(fixture.server().httpPorts().get(0), ""), 1).tests();
    }

    @TestFactory
    Stream<DynamicContainer> keepsTheContractOverADatabase(@TempDir Path folder) throws Exception {
        List<DynamicContainer> rows = new ArrayList<>();
        List<DatabaseServers> opened = new ArrayList<>();
        for (DatabaseKind kind : DatabaseServers.kinds()) {
            var servers = new DatabaseServers(DatabaseServer.shared(kind), folder);
            opened.add(servers);
            rows.add(DynamicContainer.dynamicContainer(
                    kind.name(), new HttpContract(DatabaseServers.api(servers.start(), ""), 1).tests()));
        }
        return rows.stream().onClose(() -> opened.forEach(DatabaseServers::close));
    }

    @TestFactory
    Stream<DynamicTest> keepsTheContractOverAnEmbeddedQueue(@TempDir Path folder) throws Exception {
        TernMQ mq = TernMQ.open("file:" + folder);
        EmbeddedNode queue = EmbeddedNode.of(mq).orElseThrow();
        WebServer web = WebServer.start(new WebOptions("127.0.0.1", 0, folder, Set.of(), "test", null), queue);
        return new HttpContract(new HttpApi(web.port(), ""), 1)
                .tests()
                .onClose(web::close)
                .onClose(mq::close);
    }

    @Test
    @Timeout(120)
    void headHasNoBodyInHttp2Either() throws Exception {
        HttpApi api = new HttpApi(
                HttpClient.newHttpClient(), fixture.server().httpPorts().get(0), "");
        api.get("/health/ready"); // upgrades the connection
        for (String path : new String[] {"stats", "events", "topics/missing", "nothing"}) {
            HttpResponse<String> response = api.send("HEAD", path, "");
            assertThat(response.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(response.body()).as(path).isEmpty();
        }
    }
}
