package io.ternmq.alert;

import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.Notice;
import io.ternmq.alert.rule.Alert;
import io.ternmq.alert.rule.AlertRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Computes a channel's next notification as the difference between the active alerts and those already notified. The
 * next notification thus makes up for a failed one, and includes any changes since. Guarded by the lock of
 * {@link Alerts}.
 */
final class Messenger {
    private static final long RETRY_MS_MIN = 30_000;
    private static final long RETRY_MS_MAX = 600_000;

    private final Channel channel;
    private volatile Told told;
    private boolean busy;
    private long notBeforeMs;
    private long retryMs = RETRY_MS_MIN;
    private @Nullable Instant toldAt;
    private @Nullable String problem;

    Messenger(Channel channel, Told told) {
        this.channel = channel;
        this.told = told;
    }

    Channel channel() {
        return channel;
    }

    /** Callable from any thread. */
    Told told() {
        return told;
    }

    ChannelView view() {
        return new ChannelView(channel, toldAt, problem);
    }

    /**
     * Returns the next notification, or null if none is due. The notifier is then busy until {@link #delivered} or
     * {@link #failed} is called.
     */
    @Nullable
    Notice next(String server, List<Alert> active, Map<String, AlertRule> rules, List<Silence> silences, long nowMs) {
        if (busy || !channel.enabled() || nowMs < notBeforeMs) {
            return null;
        }
        Map<Alert.Key, Told.Entry> over = told.byKey();
        List<Alert> begun = new ArrayList<>();
        for (Alert alert : active) {
            AlertRule rule = rules.get(alert.rule());
            if (rule == null || !(rule.channels().isEmpty() || rule.channels().contains(channel.name()))) {
                continue;
            }
            Told.Entry known = over.remove(alert.key());
            if (!isSilenced(alert, silences, nowMs) && (known == null || nowMs - known.toldMs() >= rule.repeatMs())) {
                begun.add(alert);
            }
        }
        List<Alert> clear = over.values().stream()
                .map(Told.Entry::alert)
                .filter(alert -> !isSilenced(alert, silences, nowMs))
                .sorted(Comparator.comparing(Alert::since))
                .toList();
        begun.sort(Comparator.comparing(Alert::since));
        busy = !begun.isEmpty() || !clear.isEmpty();
        return busy ? new Notice(server, begun, clear) : null;
    }

    static boolean isSilenced(Alert alert, List<Silence> silences, long nowMs) {
        return silences.stream().anyMatch(silence -> silence.covers(alert, nowMs));
    }

    void delivered(Notice notice, long nowMs) {
        told = told.with(notice.begun(), notice.over(), nowMs);
        toldAt = Instant.ofEpochMilli(nowMs);
        problem = null;
        retryMs = RETRY_MS_MIN;
        busy = false;
    }

    /** Records a problem that needs no retry. */
    void report(String newProblem) {
        problem = newProblem;
    }

    void failed(String why, long nowMs) {
        problem = why;
        notBeforeMs = nowMs + retryMs;
        retryMs = Math.min(RETRY_MS_MAX, retryMs * 2);
        busy = false;
    }
}
