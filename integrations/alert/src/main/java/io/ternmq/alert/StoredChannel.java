package io.ternmq.alert;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ternmq.admin.ChannelKind;
import io.ternmq.alert.channel.Channel;
import io.ternmq.alert.channel.MailServer;
import io.ternmq.broker.account.AccountRecords;
import io.ternmq.protocol.request.RejectedException;
import org.jspecify.annotations.Nullable;

/**
 * The form of a {@link Channel} in the log, with its URL and secret encrypted.
 *
 * @param url in plain text; written by earlier versions only
 * @param secret in plain text; written by earlier versions only
 * @param shownUrl the non-secret part of the URL
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record StoredChannel(
        String name,
        ChannelKind kind,
        @Nullable String url,
        @Nullable String secret,
        @Nullable String shownUrl,
        @Nullable String sealedUrl,
        @Nullable String sealedSecret,
        @Nullable String keyword,
        @Nullable MailServer mail,
        boolean enabled) {
    /** Encrypts a channel. Throws {@link RejectedException} if this node lacks the key. */
    static StoredChannel seal(Channel channel, AccountRecords secrets) {
        String name = channel.name();
        String url = channel.url();
        String secret = channel.secret();
        return new StoredChannel(
                name,
                channel.kind(),
                null,
                null,
                channel.shownUrl(),
                url == null ? null : secrets.seal(context(name, "url"), url),
                secret == null ? null : secrets.seal(context(name, "secret"), secret),
                channel.keyword(),
                channel.mail(),
                channel.enabled());
    }

    /** Decrypts the channel. Throws {@link RejectedException} if the key is missing or wrong. */
    Channel unseal(AccountRecords secrets) {
        return channel(
                sealedUrl == null ? url : secrets.unseal(context(name, "url"), sealedUrl),
                sealedSecret == null ? secret : secrets.unseal(context(name, "secret"), sealedSecret));
    }

    /** Returns the channel for display only; it cannot send notifications. */
    Channel withoutSecrets() {
        return channel(shownUrl == null ? url : shownUrl, null);
    }

    private Channel channel(@Nullable String plainUrl, @Nullable String plainSecret) {
        return new Channel(name, kind, plainUrl, plainSecret, keyword, mail, enabled);
    }

    private static String context(String name, String field) {
        return "alert-channel/" + name + "/" + field;
    }
}
