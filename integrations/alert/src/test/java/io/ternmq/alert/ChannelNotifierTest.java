package io.ternmq.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.alert.channel.AlertNotification;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.rule.Alert;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which notifications a channel receives, and when. */
class ChannelNotifierTest {
    private static final long HOUR_MS = 3_600_000;
    private static final Channel CHANNEL =
            new Channel("ops", ChannelKind.WEBHOOK, "http://127.0.0.1/x", null, null, null, true);
    private static final AlertRule RULE =
            new AlertRule("r", AlertMetric.DISK, 0, List.of(), List.of(), 0, HOUR_MS, List.of("ops"), true);
    private static final Alert ONE = new Alert("r", "one", Instant.EPOCH, "text");
    private static final Alert TWO = new Alert("r", "two", Instant.EPOCH.plusSeconds(1), "text");

    private final ChannelNotifier channelNotifier = new ChannelNotifier(CHANNEL, NotifiedAlerts.EMPTY);
    private List<AlertSilence> silences = List.of();

    @Test
    void notifiesOnceRepeatsAfterTheIntervalAndReportsResolution() {
        assertThat(told(0, ONE, TWO)).isEqualTo(new AlertNotification("s", List.of(ONE, TWO), List.of(), List.of()));
        assertThat(told(HOUR_MS - 1, ONE, TWO)).isNull();
        assertThat(told(HOUR_MS, ONE)).isEqualTo(new AlertNotification("s", List.of(ONE), List.of(TWO), List.of()));
        assertThat(told(HOUR_MS + 1)).isEqualTo(new AlertNotification("s", List.of(), List.of(ONE), List.of()));
        assertThat(told(HOUR_MS + 2)).isNull();
    }

    @Test
    void listsTheAlertsThatStillFireWhenAnotherResolves() {
        assertThat(told(0, ONE, TWO)).isNotNull();
        assertThat(told(1, TWO)).isEqualTo(new AlertNotification("s", List.of(), List.of(ONE), List.of(TWO)));
    }

    @Test
    void anAlertThatIsSilencedAfterItsNotificationStillFires() {
        assertThat(told(0, ONE, TWO)).isNotNull();
        silences = List.of(new AlertSilence("1", "*", "two", 1_000, ""));
        assertThat(told(1, TWO)).isEqualTo(new AlertNotification("s", List.of(), List.of(ONE), List.of(TWO)));
    }

    @Test
    void retriesUndeliveredNotifications() {
        assertThat(channelNotifier.next("s", List.of(ONE), Map.of("r", RULE), silences, 0))
                .isNotNull();
        assertThat(told(1, ONE)).as("while one is on its way").isNull();
        channelNotifier.failed("no answer", 10);
        assertThat(channelNotifier.status().problem()).isEqualTo("no answer");
        assertThat(told(30_009, ONE)).isNull();
        assertThat(told(30_010, TWO)).isEqualTo(new AlertNotification("s", List.of(TWO), List.of(), List.of()));
        assertThat(channelNotifier.status().problem()).isNull();
    }

    @Test
    void aSilenceKeepsBackBothBeginningAndEnd() {
        assertThat(told(0, ONE)).isNotNull();
        silences = List.of(new AlertSilence("1", "*", "*", 1_000, ""));
        assertThat(told(1, TWO)).isNull();
        assertThat(told(1_000, TWO)).isEqualTo(new AlertNotification("s", List.of(TWO), List.of(ONE), List.of()));
    }

    @Test
    void remembersSentNotificationsAfterARestart() {
        assertThat(told(0, ONE)).isNotNull();
        ChannelNotifier next = new ChannelNotifier(CHANNEL, channelNotifier.notified());
        assertThat(next.next("s", List.of(ONE), Map.of("r", RULE), silences, 1)).isNull();
        assertThat(next.next("s", List.of(), Map.of("r", RULE), silences, 1))
                .isEqualTo(new AlertNotification("s", List.of(), List.of(ONE), List.of()));
    }

    /** @return what was delivered, if anything */
    private @Nullable AlertNotification told(long nowMs, Alert... active) {
        AlertNotification alertNotification =
                channelNotifier.next("s", List.of(active), Map.of("r", RULE), silences, nowMs);
        if (alertNotification != null) {
            channelNotifier.delivered(alertNotification, nowMs);
        }
        return alertNotification;
    }
}
