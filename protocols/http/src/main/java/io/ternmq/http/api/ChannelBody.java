package io.ternmq.http.api;

import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import io.ternmq.alert.ChannelView;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request to create or update a notification channel. For an existing channel, an omitted url or secret is kept; the
 * secret only if the address is unchanged too.
 *
 * @param name used in a definitions document; otherwise the path has the name
 * @param url the webhook URL; none for e-mail
 * @param secret the DingTalk or Feishu signing key, the mail password, or a webhook's bearer token; empty for none
 * @param keyword a prefix for each message, for bots that require one
 * @param port the mail server's port; 587 by default
 * @param security starttls by default
 */
public record ChannelBody(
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
    private static final int MAIL_PORT = 587;

    /** Omits the secrets, so they must be supplied when the channel does not exist on the importing server. */
    static ChannelBody of(ChannelView view) {
        ChannelJson json = ChannelJson.of(view);
        return new ChannelBody(
                json.name(),
                json.kind(),
                json.url(),
                null,
                json.keyword(),
                json.enabled(),
                json.host(),
                json.port(),
                json.security(),
                json.user(),
                json.from(),
                json.to());
    }

    Channel channel(String channelName, @Nullable Channel existing) {
        if (kind == null) {
            throw new ProblemException(
                    Problem.invalidValue("kind", "missing", "webhook, email, dingtalk, feishu, wecom or slack"));
        }
        MailServer mail = kind == ChannelKind.EMAIL ? mail() : null;
        String address = kind == ChannelKind.EMAIL ? null : emptyToNull(url);
        String newSecret = emptyToNull(secret);
        if (existing != null && existing.kind() == kind) {
            address = address == null || address.equals(existing.shownUrl()) ? existing.url() : address;
            if (secret == null && Objects.equals(address, existing.url()) && isSameServer(mail, existing.mail())) {
                newSecret = existing.secret();
            }
        }
        return new Channel(
                channelName,
                kind,
                address,
                newSecret,
                emptyToNull(keyword),
                mail,
                Objects.requireNonNullElse(enabled, true));
    }

    /** A stored password is never sent to a different mail server than the one it was set for. */
    private static boolean isSameServer(@Nullable MailServer mail, @Nullable MailServer existing) {
        if (mail == null || existing == null) {
            return true;
        }
        return mail.host().equals(existing.host())
                && mail.port() == existing.port()
                && mail.security() == existing.security()
                && Objects.equals(mail.user(), existing.user());
    }

    private MailServer mail() {
        return new MailServer(
                Problem.require("host", host, "the name of a mail server"),
                Objects.requireNonNullElse(port, MAIL_PORT),
                Objects.requireNonNullElse(security, MailSecurity.STARTTLS),
                emptyToNull(user),
                Problem.require("from", from, "an address such as ops@example.org"),
                Objects.requireNonNullElse(to, List.of()));
    }

    private static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }
}
