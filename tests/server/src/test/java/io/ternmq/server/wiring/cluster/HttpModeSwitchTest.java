package io.ternmq.server.wiring.cluster;

import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Metadata.CURRENT;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Metadata.CUT_OFF;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Metadata.LAGGING;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Metadata.LEADERLESS;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Mode.RELAYED;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Mode.SERVED_HERE;
import static io.ternmq.server.wiring.cluster.HttpModeSwitch.Mode.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpModeSwitchTest {
    private int disconnects;
    private boolean isCaughtUp = true;
    private final HttpModeSwitch modes = new HttpModeSwitch(() -> disconnects++);

    @BeforeEach
    void start() {
        modes.start(0);
    }

    private HttpModeSwitch.Mode modeAt(int second, HttpModeSwitch.Metadata metadata) {
        return modes.update(metadata, isCaughtUp, TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void aFollowerThatLagsForThreeSecondsDisconnectsOnceAndRelaysUntilItIsCurrent() {
        assertThat(modeAt(10, CURRENT)).isEqualTo(SERVED_HERE);
        assertThat(modeAt(12, LAGGING)).isEqualTo(SERVED_HERE);
        assertThat(disconnects).isZero();

        assertThat(modeAt(13, LAGGING)).isEqualTo(RELAYED);
        assertThat(modeAt(60, LAGGING)).isEqualTo(RELAYED);
        assertThat(modeAt(61, CURRENT)).isEqualTo(SERVED_HERE);
        assertThat(modeAt(63, LAGGING)).isEqualTo(SERVED_HERE);
        assertThat(disconnects).isOne();
    }

    @Test
    void aNodeThatIsCatchingUpDoesNotRelay() {
        isCaughtUp = false;

        assertThat(modeAt(1, LAGGING)).isEqualTo(UNAVAILABLE);
        assertThat(modeAt(60, LAGGING)).isEqualTo(UNAVAILABLE);
    }

    @Test
    void theOtherShardsAreServedWhileTheMetadataShardHasNoLeader() {
        assertThat(modeAt(10, LAGGING)).isEqualTo(RELAYED);
        assertThat(modeAt(12, LEADERLESS)).as("during an election").isEqualTo(RELAYED);
        assertThat(modeAt(13, LEADERLESS)).isEqualTo(SERVED_HERE);
    }

    @Test
    void aNodeThatIsCutOffBecomesUnavailable() {
        assertThat(modeAt(10, CURRENT)).isEqualTo(SERVED_HERE);
        assertThat(modeAt(12, CUT_OFF)).as("during an election").isEqualTo(SERVED_HERE);
        assertThat(modeAt(13, CUT_OFF)).isEqualTo(UNAVAILABLE);
        assertThat(modeAt(14, CURRENT)).isEqualTo(SERVED_HERE);
    }
}
