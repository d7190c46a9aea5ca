package io.ternmq.http.api;

import io.ternmq.admin.ChannelKind;
import io.ternmq.admin.MailSecurity;
import io.ternmq.alert.ChannelView;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A notification channel in responses, without its secrets.
 *
 * @param url only the start of the URL, because the rest may be a key
 * @param toldAt the time of the last notification since the server started
 * @param problem why the last notification failed
 */
public record ChannelJson(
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
        @Nullable String problem) {
    static ChannelJson of(ChannelView view) {
        Channel channel = view.channel();
        MailServer mail = channel.mail();
        return new ChannelJson(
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
