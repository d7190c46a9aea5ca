package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link HttpContract} on a single server; {@link ClusterHttpTest} does so on three shards. */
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

    @TestFactory
    Stream<DynamicTest> keepsTheContract() throws Exception {
        return new HttpContract(new HttpApi(fixture.server().httpPorts().get(0), ""), 1).tests();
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
