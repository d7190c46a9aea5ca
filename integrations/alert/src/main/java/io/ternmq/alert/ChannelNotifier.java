package io.ternmq.alert;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.AlertRule;
import io.ternmq.alert.channel.AlertNotification;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import io.ternmq.alert.rule.Alert;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes a channel's next notification as the difference between the active alerts and the alerts already notified.
 * After a failed notification, the next one therefore contains the missed alerts as well as any later changes. Guarded
 * by the lock of {@link Alerts}.
 */
final class ChannelNotifier {
    private static final long RETRY_MS_MIN = 30_000;
    private static final long RETRY_MS_MAX = 600_000;

    private final Channel channel;
    private volatile NotifiedAlerts notified;
    private boolean busy;
    private long notBeforeMs;
    private long retryMs = RETRY_MS_MIN;
    private @Nullable Instant notifiedAt;
    private @Nullable String problem;

    ChannelNotifier(Channel channel, NotifiedAlerts notified) {
        this.channel = channel;
        this.notified = notified;
    }

    Channel channel() {
        return channel;
    }

    /** Callable from any thread. */
    NotifiedAlerts notified() {
        return notified;
    }

    /** Returns the channel's settings and status, without its secrets. */
    AlertAdmin.ChannelStatus status() {
        MailServer mail = channel.mail();
        return new AlertAdmin.ChannelStatus(
                channel.name(),
                channel.kind(),
                channel.shownUrl(),
                channel.secret() != null,
                channel.keyword(),
                channel.enabled(),
                mail == null ? null : mail.host(),
                mail == null ? null : mail.port(),
                mail == null ? null : mail.security(),
                mail == null ? null : mail.user(),
                mail == null ? null : mail.from(),
                mail == null ? null : mail.to(),
                notifiedAt,
                problem);
    }

    /**
     * Returns the next notification, or null if none is due. The notifier is then busy until {@link #delivered} or
     * {@link #failed} is called.
     */
    @Nullable
    AlertNotification next(
            String server, List<Alert> active, Map<String, AlertRule> rules, List<AlertSilence> silences, long nowMs) {
        boolean isPaused = nowMs < notBeforeMs && notBeforeMs - nowMs <= RETRY_MS_MAX; // more if the clock was set back
        if (busy || !channel.enabled() || isPaused) {
            return null;
        }
        Map<Alert.Key, NotifiedAlerts.Entry> remaining = notified.byKey();
        List<Alert> firing = new ArrayList<>();
        List<Alert> unchanged = new ArrayList<>();
        for (Alert alert : active) {
            AlertRule rule = rules.get(alert.rule());
            if (rule == null || !(rule.channels().isEmpty() || rule.channels().contains(channel.name()))) {
                continue;
            }
            NotifiedAlerts.Entry previous = remaining.remove(alert.key());
            if (!isSilenced(alert, silences, nowMs)
                    && (previous == null || nowMs - previous.toldMs() >= rule.repeatMs())) {
                firing.add(alert);
            } else if (previous != null) {
                unchanged.add(alert);
            }
        }
        List<Alert> resolved = remaining.values().stream()
                .map(NotifiedAlerts.Entry::alert)
                .filter(alert -> !isSilenced(alert, silences, nowMs))
                .sorted(Comparator.comparing(Alert::since))
                .toList();
        firing.sort(Comparator.comparing(Alert::since));
        unchanged.sort(Comparator.comparing(Alert::since));
        busy = !firing.isEmpty() || !resolved.isEmpty();
        return busy ? new AlertNotification(server, firing, resolved, unchanged) : null;
    }

    boolean isIdle() {
        return !busy && (!channel.enabled() || notified.alerts().isEmpty());
    }

    static boolean isSilenced(Alert alert, List<AlertSilence> silences, long nowMs) {
        return silences.stream().anyMatch(silence -> silence.covers(alert, nowMs));
    }

    void delivered(AlertNotification notification, long nowMs) {
        notified = notified.with(notification.firing(), notification.resolved(), nowMs);
        notifiedAt = Instant.ofEpochMilli(nowMs);
        busy = false;
        recovered();
    }

    /** Records that the channel works, so that a failed notification is retried at the next evaluation. */
    void recovered() {
        problem = null;
        notBeforeMs = 0;
        retryMs = RETRY_MS_MIN;
    }

    /** Records a delivery error without scheduling a retry. */
    void report(String newProblem) {
        problem = newProblem;
    }

    void failed(String reason, long nowMs) {
        problem = reason;
        notBeforeMs = nowMs + retryMs;
        retryMs = Math.min(RETRY_MS_MAX, retryMs * 2);
        busy = false;
    }
}
