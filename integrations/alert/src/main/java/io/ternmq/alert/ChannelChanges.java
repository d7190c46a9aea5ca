package io.ternmq.alert;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

final class ChannelChanges {
    private static final int MAIL_PORT = 587;
    private static final int MAIL_TLS_PORT = 465;

    private ChannelChanges() {}

    static Channel apply(AlertAdmin.ChannelChange change, String channelName, @Nullable Channel existing) {
        if (change.kind() == null) {
            throw AdminException.invalid("kind: missing (expected: webhook, email, dingtalk, feishu, wecom or slack)");
        }
        MailServer mail = change.kind() == ChannelKind.EMAIL ? mail(change) : null;
        String address = change.kind() == ChannelKind.EMAIL ? null : emptyToNull(change.url());
        String newSecret = emptyToNull(change.secret());
        if (existing != null && existing.kind() == change.kind()) {
            address = address == null || address.equals(existing.shownUrl()) ? existing.url() : address;
            if (change.secret() == null
                    && Objects.equals(address, existing.url())
                    && isSameServer(mail, existing.mail())) {
                newSecret = existing.secret();
            }
        }
        if (change.secret() == null && newSecret == null && existing != null && existing.secret() != null) {
            throw AdminException.invalid("secret: missing (expected: the secret again, or an empty one to remove it,"
                    + " because the address of channel " + channelName + " changes)");
        }
        return new Channel(
                channelName,
                change.kind(),
                address,
                newSecret,
                emptyToNull(change.keyword()),
                mail,
                Objects.requireNonNullElse(change.enabled(), true));
    }

    /**
     * Returns whether the mail server and its login are unchanged. A stored password is kept only in that case, so
     * that it is never sent to a different server.
     */
    private static boolean isSameServer(@Nullable MailServer mail, @Nullable MailServer existing) {
        if (mail == null || existing == null) {
            return true;
        }
        return mail.host().equals(existing.host())
                && mail.port() == existing.port()
                && mail.security() == existing.security()
                && Objects.equals(mail.user(), existing.user());
    }

    private static MailServer mail(AlertAdmin.ChannelChange change) {
        return new MailServer(
                require("host", change.host(), "the name of a mail server"),
                Objects.requireNonNullElse(
                        change.port(), change.security() == MailSecurity.TLS ? MAIL_TLS_PORT : MAIL_PORT),
                Objects.requireNonNullElse(change.security(), MailSecurity.STARTTLS),
                emptyToNull(change.user()),
                require("from", change.from(), "an address such as ops@example.org"),
                Objects.requireNonNullElse(change.to(), List.of()));
    }

    private static @Nullable String emptyToNull(@Nullable String text) {
        return text == null || text.isEmpty() ? null : text;
    }

    private static String require(String field, @Nullable String value, String expected) {
        if (value == null || value.isEmpty()) {
            throw AdminException.invalid(field + ": missing (expected: " + expected + ")");
        }
        return value;
    }
}
