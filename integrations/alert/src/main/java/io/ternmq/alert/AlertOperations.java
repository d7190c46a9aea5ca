package io.ternmq.alert;

import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import io.ternmq.node.admin.local.ShardAlerts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Translates admin operations for {@link Alerts}, and keeps the secrets of channels out of the results. */
public record AlertOperations(Alerts alerts) implements ShardAlerts {
    @Override
    public List<ActiveAlert> active() {
        return alerts.list();
    }

    @Override
    public List<AlertRule> rules() {
        return alerts.rules();
    }

    @Override
    public AlertRule rule(String name) {
        return alerts.rule(name);
    }

    @Override
    public AlertRule putRule(AlertRule rule) {
        return alerts.putRule(rule);
    }

    @Override
    public AlertRule deleteRule(String name) {
        return alerts.deleteRule(name);
    }

    @Override
    public List<ChannelStatus> channels() {
        return alerts.channels().stream().map(AlertOperations::status).toList();
    }

    @Override
    public ChannelStatus channel(String name) {
        return status(alerts.channel(name));
    }

    @Override
    public ChannelStatus putChannel(String name, ChannelChange change) {
        return status(alerts.putChannel(ChannelChanges.apply(change, name, alerts.find(name))));
    }

    @Override
    public boolean canImport(String name, ChannelChange channel) {
        Channel existing = alerts.find(name);
        if (existing == null && channel.kind() != ChannelKind.EMAIL) {
            return false;
        }
        Channel unused = ChannelChanges.apply(channel, name, existing);
        return true;
    }

    @Override
    public ChannelStatus deleteChannel(String name) {
        return status(alerts.deleteChannel(name));
    }

    @Override
    public TestResult test(String channel) {
        String problem = alerts.test(channel).join();
        return new TestResult(problem.isEmpty(), problem.isEmpty() ? null : problem);
    }

    @Override
    public List<Silence> silences() {
        return alerts.silences().stream().map(AlertOperations::view).toList();
    }

    @Override
    public Silence silence(String rule, String subject, Duration lasting, String reason) {
        return view(alerts.silence(rule, subject, lasting.toMillis(), reason));
    }

    @Override
    public Silence unsilence(String id) {
        return view(alerts.unsilence(id));
    }

    private static Silence view(AlertSilence silence) {
        return new Silence(
                silence.id(),
                silence.rule(),
                silence.subject(),
                Instant.ofEpochMilli(silence.untilMs()),
                silence.reason());
    }

    private static ChannelStatus status(ChannelView view) {
        Channel channel = view.channel();
        MailServer mail = channel.mail();
        return new ChannelStatus(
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
                view.toldAt(),
                view.problem());
    }
}
