package io.ternmq.alert.channel;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Request signatures for DingTalk and Feishu chat bots. Both services sign a string of the timestamp and the secret.
 * DingTalk uses that string as the HMAC message, and Feishu uses it as the HMAC key.
 */
final class Signature {
    private static final long SECOND_MS = 1_000;

    private Signature() {}

    static String dingTalk(String url, String secret, long nowMs) {
        String sign = hmac(secret, nowMs + "\n" + secret);
        return url + (url.contains("?") ? "&" : "?") + "timestamp=" + nowMs + "&sign="
                + URLEncoder.encode(sign, StandardCharsets.UTF_8);
    }

    /** Returns the epoch seconds that Feishu signs. */
    static String feishuTimestamp(long nowMs) {
        return Long.toString(nowMs / SECOND_MS);
    }

    static String feishu(String secret, String timestamp) {
        return hmac(timestamp + "\n" + secret, "");
    }

    private static String hmac(String key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 must be available in every JVM", e);
        }
    }
}
