package io.ternmq.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceAddressTest {

    @Test
    void portAndNameMayBeMissing() {
        assertThat(ServiceAddress.parse("consul://localhost"))
                .isEqualTo(new ServiceAddress(RegistryKind.CONSUL, List.of("localhost:8500"), "ternmq"));
        assertThat(ServiceAddress.parse("ETCD://a,[::1]:7,c:9/shop-eu"))
                .isEqualTo(new ServiceAddress(RegistryKind.ETCD, List.of("a:2379", "[::1]:7", "c:9"), "shop-eu"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "consul",
                "consul:",
                "consul://",
                "consul:///shop",
                "consul://a,,b",
                "consul://a:0",
                "consul://a:65536",
                "consul://a:99999999999",
                "consul://a b",
                "consul://a/shop/eu",
                "consul://a/sh op",
                "consul://a?token=1",
                "consul://me:secret@a",
                "nacos://a",
                "zookeeper://a:2181",
                "http://a:8500"
            })
    void whatCannotBeMeantIsRefusedWithWhatCan(String text) {
        assertThatThrownBy(() -> ServiceAddress.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "'")
                .hasMessageContaining("consul://HOST:8500")
                .hasMessageContaining("etcd://HOST:2379");
    }
}
