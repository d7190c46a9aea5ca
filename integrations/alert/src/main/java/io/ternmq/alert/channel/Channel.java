package io.ternmq.alert.channel;

import io.ternmq.admin.AlertRule;
import io.ternmq.admin.ChannelKind;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A notification channel.
 *
 * @param url the webhook URL, which is a secret because it contains the bot's key; null for e-mail
 * @param secret the DingTalk or Feishu signing key, the mail password, or a webhook's bearer token; null for none
 * @param keyword a prefix for each message, for bots that require one; null for none
 * @param mail the mail server; null for other kinds
 */
public record Channel(
        String name,
        ChannelKind kind,
        @Nullable String url,
        @Nullable String secret,
        @Nullable String keyword,
        @Nullable MailServer mail,
        boolean enabled) {
    private static final int TEXT_CHARS_MAX = 2_000;
    private static final int KEYWORD_CHARS_MAX = 100;

    public Channel {
        AlertRule.checkName(name);
        check(secret == null || isText(secret, TEXT_CHARS_MAX), "secret: hidden", "a string without line breaks");
        check(keyword == null || isText(keyword, KEYWORD_CHARS_MAX), "keyword: " + keyword, "a short string");
        if (kind == ChannelKind.EMAIL) {
            check(mail != null, "host: missing", "a mail server, with from and to");
        } else {
            check(url != null, "url: missing", "the webhook URL from the service");
            uri(Objects.requireNonNull(url));
        }
    }

    private static boolean isText(String text, int charsMax) {
        return !text.isEmpty() && text.length() <= charsMax && text.chars().noneMatch(c -> c < ' ');
    }

    private static URI uri(String url) {
        try {
            URI uri = new URI(url);
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            check(
                    (scheme.equals("https") || scheme.equals("http")) && uri.getHost() != null,
                    "url: " + redact(uri),
                    "https://… or http://… with a host");
            return uri;
        } catch (URISyntaxException malformed) {
            throw new RejectedException(ErrorCode.ILLEGAL, "url: malformed (expected: https://… with a host)");
        }
    }

    /** Returns the URL without its path and query, which may contain a key. */
    public @Nullable String shownUrl() {
        return url == null ? null : redact(uri(url));
    }

    private static String redact(URI uri) {
        return uri.getScheme() + "://" + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort()) + "/…";
    }

    static void check(boolean isValid, String what, String expected) {
        if (!isValid) {
            throw new RejectedException(ErrorCode.ILLEGAL, what + " (expected: " + expected + ")");
        }
    }
}
