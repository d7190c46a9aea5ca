package io.ternmq.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On every engine, the lists of a user with grants are sorted by the values that this user may see. */
@Tag("slow")
class GrantedListsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SHOP = """
            {"grants": [{"kind": "topic", "pattern": "shop-*", "rights": ["receive"]},
                        {"kind": "group", "pattern": "shop-*", "rights": ["receive"]}]}""";

    @TempDir
    private Path folder;

    @Test
    void aServerSortsByVisibleValues() throws Exception {
        try (ServerFixture fixture = ServerFixture.start(folder)) {
            assertSorted(new HttpApi(fixture.server().httpPorts().get(0), ""));
        }
    }

    @Test
    void aDatabaseSortsByVisibleValues() throws Exception {
        try (var servers = new DatabaseServers(DatabaseServer.shared(DatabaseKind.POSTGRESQL), folder)) {
            assertSorted(DatabaseServers.api(servers.start(), ""));
        }
    }

    private static void assertSorted(HttpApi open) throws Exception {
        createLag(open, "secret", "shop-audit", 5);
        createLag(open, "shop-carts", "shop-audit", 1);
        createLag(open, "shop-orders", "shop-billing", 3);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(open.get("topics?sort=waiting").findValuesAsText("waiting"))
                        .containsExactly("5", "3", "1"));
        assertThat(names(open, "groups?sort=lag&text=shop")).containsExactly("shop-audit", "shop-billing");

        open.text("PUT", "users/ada", "{\"role\":\"admin\",\"password\":\"a good one\"}");
        HttpApi admin = open.logIn("ada", "a good one");
        admin.text("PUT", "users/shop", SHOP);
        String token =
                admin.json("POST", "tokens", "{\"user\":\"shop\"}").get("token").asText();
        var shop = new HttpApi(open.port(), token);

        assertThat(names(shop, "topics?sort=name")).containsExactly("shop-carts", "shop-orders");
        assertThat(names(shop, "topics?sort=messages")).containsExactly("shop-orders", "shop-carts");
        assertThat(names(shop, "topics?sort=waiting")).containsExactly("shop-orders", "shop-carts");
        assertThat(names(shop, "groups?sort=name")).containsExactly("shop-audit", "shop-billing");
        assertThat(names(shop, "groups?sort=lag")).containsExactly("shop-billing", "shop-audit");
    }

    private static void createLag(HttpApi api, String topic, String group, int count) throws Exception {
        api.text("PUT", "topics/" + topic, "{\"partitions\":1}");
        for (int i = 0; i < count; i++) {
            api.text("POST", "topics/" + topic + "/messages", "{\"body\":\"\"}");
        }
        api.text("POST", "groups/" + group + "/take?wait=30s&lease=1h&topic=" + topic, "");
    }

    /** Reads one item per page, so that the cursors are tested too. */
    private static List<String> names(HttpApi api, String list) throws Exception {
        JsonNode page = api.get(list + "&limit=1");
        List<String> names = new ArrayList<>(page.findValuesAsText("name"));
        while (page.hasNonNull("next")) {
            String cursor = URLEncoder.encode(page.get("next").asText(), StandardCharsets.UTF_8);
            page = api.get(list + "&limit=1&cursor=" + cursor);
            names.addAll(page.findValuesAsText("name"));
        }
        return names;
    }
}
