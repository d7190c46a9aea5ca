package io.ternmq.node.discovery;

import static io.ternmq.node.discovery.ListenerDirectory.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.node.discovery.ListenerDirectory.Announcement;
import io.ternmq.node.discovery.ListenerDirectory.Listener;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ListenerDirectoryTest {
    private long nowNs;
    private final ListenerDirectory.Table table = new ListenerDirectory.Table(() -> nowNs);

    @Test
    void aHealthyShardKeepsItsLeaderWhileTheMetadataShardElectsOne() {
        announce(1, 2, 3);
        table.expire();

        nowNs += TimeUnit.MINUTES.toNanos(1);

        assertThat(table.listenerOf(3, 2)).isEqualTo(3);
        assertThat(table.listenerOf(NO_LEADER, 2)).isEqualTo(NO_LEADER);
    }

    @Test
    void aLeaderWithoutAListenerHasOneSubstituteOnceAllListenersAreKnown() {
        announce(2, 3);
        assertThat(table.listenerOf(1, 3)).isEqualTo(NO_LEADER);

        table.expire();

        assertThat(table.listenerOf(1, 2)).isEqualTo(2);
        assertThat(table.listenerOf(1, 3)).isEqualTo(2);
    }

    private void announce(int... ids) {
        for (int id : ids) {
            table.put(new Announcement(new Listener(id, "mq-" + id, 9092, null), List.of(), 0, List.of()));
        }
    }
}
