package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.client.json.JsonObject;
import io.ternmq.cluster.config.ClusterLayout;
import io.ternmq.cluster.config.ClusterSettings;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.server.settings.NodeConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeBannerTest {

    @Test
    void namesTheMqttPortsThatEveryNodeServes() {
        NodeBanner banner = banner("mqtt.port=1883,2883");

        assertThat(banner.text()).contains("  MQTT      127.0.0.1:1883, 127.0.0.1:2883\n");
        assertThat(JsonObject.read(banner.json()).text("mqtt", "")).isEqualTo("127.0.0.1:1883");
    }

    @Test
    void saysWhenOnlyTheLeaderServesMqtt() {
        NodeBanner banner = banner("mqtt.port=1883?");

        assertThat(banner.text()).contains("  MQTT      only on the leader", "mqtt.port");
        assertThat(banner.json()).doesNotContain("\"mqtt\"");
    }

    @Test
    void omitsMqttIfItIsDisabled() {
        assertThat(banner("mqtt.enabled=false").text()).doesNotContain("  MQTT  ");
    }

    @Test
    void saysReadyOnlyIfTheNodeIs() {
        NodeBanner waiting = banner("mqtt.enabled=false", false);

        assertThat(waiting.text()).contains("has started, and waits").doesNotContain("is ready");
        assertThat(waiting.json()).containsPattern("\"ready\": ?false");
        assertThat(banner("mqtt.enabled=false", true).text()).contains("is ready");
    }

    private static NodeBanner banner(String setting) {
        return banner(setting, true);
    }

    private static NodeBanner banner(String setting, boolean isReady) {
        var node = new NodeAddress("127.0.0.1", 10911);
        var cluster = new ClusterSettings(
                node,
                List.of(node),
                List.of(),
                Path.of("n1", "cluster"),
                Path.of("n1", "shard-0"),
                List.of(9876, 10911, 10909, 8081, 8080),
                null,
                1_000,
                new ShardSpec(0, new ClusterLayout(1, ClusterLayout.EVERY_NODE), 30_000),
                "");
        return new NodeBanner(
                new NodeConfig(ServerArguments.parse(List.of("--set", setting)).settings(), cluster, "127.0.0.1"),
                9092,
                isReady);
    }
}
