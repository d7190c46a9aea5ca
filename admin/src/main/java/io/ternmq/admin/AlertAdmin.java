package io.ternmq.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Active alerts, rules, notification channels and silences. An operation on an unknown name throws. */
public interface AlertAdmin {
    /** Returns the active alerts, oldest first. */
    List<ActiveAlert> active();

    /** Returns all rules by name, including the built-in ones. */
    List<AlertRule> rules();

    AlertRule rule(String name);

    @Audited(value = "alert rule set", parameters = "*")
    AlertRule putRule(AlertRule rule);

    /** Deletes a rule, or resets a built-in one to its defaults. Returns the previous rule. */
    @Audited("alert rule delete")
    AlertRule deleteRule(String name);

    List<ChannelStatus> channels();

    ChannelStatus channel(String name);

    @Audited(value = "alert channel set", parameters = "subject", result = "*")
    ChannelStatus putChannel(String name, ChannelChange change);

    /** Returns what {@link #putChannel} would store, or throws as that would. Changes nothing. */
    @Requires(Role.OPERATOR)
    ChannelPreview previewChannel(String name, ChannelChange change);

    /** @param changedSecrets which of {@code url} and {@code secret} would change, since the status hides both */
    record ChannelPreview(ChannelStatus status, List<String> changedSecrets) {}

    /** Throws if a rule references the channel. */
    @Audited("alert channel delete")
    ChannelStatus deleteChannel(String name);

    @Requires(Role.OPERATOR)
    TestResult test(String channel);

    /** Returns the unexpired silences. */
    List<Silence> silences();

    /** Suppresses the notifications of alerts whose rule and subject match the patterns. */
    @Audited(
            value = "alert silence",
            parameters = {"rule", "of", "lasting", "reason"})
    Silence silence(String rule, String subject, Duration lasting, String reason);

    @Audited(value = "alert silence delete", result = "*")
    Silence unsilence(String id);

    /** @param subject what the alert is about: the name of a group, topic or schedule, or "server" */
    record ActiveAlert(String rule, String subject, Instant since, String text, boolean silenced) {}

    /**
     * The settings of a channel. When an existing channel is updated, an omitted url keeps its current value. An
     * omitted secret keeps its current value only if the channel's address is unchanged.
     *
     * @param name used in a definitions document only
     * @param url the webhook URL; none for e-mail
     * @param secret the DingTalk or Feishu signing key, the mail password, or a webhook's bearer token; empty for none
     * @param keyword a prefix for each message, for bots that require a keyword
     * @param port the mail server's port; by default 465 with implicit TLS, and otherwise 587
     * @param security starttls by default
     */
    record ChannelChange(
            @Nullable String name,
            @Nullable ChannelKind kind,
            @Nullable String url,
            @Nullable String secret,
            @Nullable String keyword,
            @Nullable Boolean enabled,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable MailSecurity security,
            @Nullable String user,
            @Nullable String from,
            @Nullable List<String> to) {
        /** Omits the secrets. */
        @Override
        public String toString() {
            return "channel " + name;
        }
    }

    /**
     * A channel without its secrets.
     *
     * @param url only the start of the URL, because the rest may be a key
     * @param toldAt the time of the last notification since the server started
     * @param problem why the last notification failed
     */
    record ChannelStatus(
            String name,
            ChannelKind kind,
            @Nullable String url,
            boolean hasSecret,
            @Nullable String keyword,
            boolean enabled,
            @Nullable String host,
            @Nullable Integer port,
            @Nullable MailSecurity security,
            @Nullable String user,
            @Nullable String from,
            @Nullable List<String> to,
            @Nullable Instant toldAt,
            @Nullable String problem)
            implements Audited.Result {
        @Override
        public Map<String, String> auditDetails() {
            return new TreeMap<>(Map.of(
                    "kind", kind.name().toLowerCase(Locale.ROOT),
                    "address", url == null ? to + " by " + host : url,
                    "hasSecret", Boolean.toString(hasSecret),
                    "enabled", Boolean.toString(enabled)));
        }

        /** Returns a change that would keep this channel's current settings. */
        public ChannelChange asChange() {
            return new ChannelChange(name, kind, url, null, keyword, enabled, host, port, security, user, from, to);
        }
    }

    record TestResult(boolean delivered, @Nullable String problem) {}

    /** Suppresses the notifications for matching rules and subjects. */
    record Silence(String id, String rule, String subject, Instant until, String reason) implements Audited.Result {
        @Override
        public Map<String, String> auditDetails() {
            return new TreeMap<>(Map.of("rule", rule, "of", subject));
        }
    }
}
