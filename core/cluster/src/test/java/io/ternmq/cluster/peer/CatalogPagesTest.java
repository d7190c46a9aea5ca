package io.ternmq.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.Observers.Observer;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.catalog.Catalog;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class CatalogPagesTest {
    private static final SettingKey USER = new SettingKey("users", "eve");

    private final Catalog catalog = new Catalog();
    private final CatalogPages pages = new CatalogPages(() -> catalog, new Observers(() -> 0));

    /** An observer compares positions to ignore an older image, in which a deleted user would be back. */
    @Test
    void aPageHasThePositionOfItsImage() {
        catalog.publish(100, () -> catalog.publishSetting(USER, "enabled"));
        CatalogPage first = page(0);
        catalog.advanceTo(150);
        CatalogPage unchanged = page(first.version());
        catalog.publish(200, () -> catalog.publishSetting(USER, null));
        CatalogPage deleted = page(first.version());

        Catalog copy = new Catalog();
        CatalogImage.apply(first.bytes(), copy);
        assertThat(first.position()).isEqualTo(100);
        assertThat(copy.setting(USER)).isEqualTo("enabled");
        assertThat(unchanged.position()).isEqualTo(150);
        assertThat(unchanged.bytes()).isEmpty();
        CatalogImage.apply(deleted.bytes(), copy);
        assertThat(deleted.position()).isEqualTo(200);
        assertThat(copy.setting(USER)).isNull();
    }

    private CatalogPage page(long knownVersion) {
        byte[] request = PeerRequest.CATALOG.from(0, knownVersion, new Observer(NodeAddress.parse("127.0.0.1:1"), -1));
        return CatalogPage.decode(pages.respond(ByteBuffer.wrap(request).position(1), true));
    }
}
