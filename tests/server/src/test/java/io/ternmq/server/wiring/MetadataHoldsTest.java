package io.ternmq.server.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardLeader;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.request.Callback;
import io.ternmq.server.settings.LiveSettings;
import io.ternmq.server.settings.SettingsReader;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.retention.HeldTopics;
import org.junit.jupiter.api.Test;

class MetadataHoldsTest {
    private final Catalog catalog = new Catalog();
    private final ShardHandle metadata = ShardHandle.replicated(0, "broker-a", () -> catalog, () -> 0);
    private final MetadataHolds holds =
            new MetadataHolds(metadata, new LiveSettings(new SettingsReader().settings(), true));

    @Test
    void theHoldsAreUnknownUntilTheTopicsWereCopiedFromACurrentReplicaAndAfterALongOutage() {
        holds.update(() -> {});
        assertThat(holds.apply(0)).isSameAs(HeldTopics.UNKNOWN);

        // The replica has become current only during the copy.
        holds.update(() -> metadata.follow(new CurrentLeader()));
        assertThat(holds.apply(0)).isSameAs(HeldTopics.UNKNOWN);
        holds.update(() -> {});
        assertThat(holds.apply(0).sinceMs()).isEqualTo(Long.MAX_VALUE);

        metadata.follow(null);
        for (int i = 0; i < MetadataHolds.STALE_UPDATES_MAX; i++) {
            holds.update(() -> {});
        }
        assertThat(holds.apply(0)).isNotSameAs(HeldTopics.UNKNOWN);
        holds.update(() -> {});
        assertThat(holds.apply(0)).isSameAs(HeldTopics.UNKNOWN);
    }

    private static final class CurrentLeader implements ShardLeader {
        @Override
        public <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
            throw new AssertionError("the holds are read from the local replica");
        }
    }
}
