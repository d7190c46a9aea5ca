package io.ternmq.s3;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** AWS Signature Version 4. */
final class S3Signature {
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final S3Address address;
    private final S3Credentials.Source source;

    S3Signature(S3Address address, S3Credentials.Source source) {
        this.address = address;
        this.source = source;
    }

    /**
     * Returns the headers to add to a request.
     *
     * @param uri with its path and sorted query encoded by {@link #encode}
     * @param others more headers to sign and return, with names in lower case
     */
    Map<String, String> headers(String method, URI uri, String bodyHash, Map<String, String> others, long nowMs)
            throws IOException {
        S3Credentials credentials = source.get();
        String time = TIME.format(Instant.ofEpochMilli(nowMs));
        Map<String, String> headers =
                new TreeMap<>(Map.of("host", address.host(), "x-amz-content-sha256", bodyHash, "x-amz-date", time));
        headers.putAll(others);
        if (!credentials.token().isEmpty()) {
            headers.put("x-amz-security-token", credentials.token());
        }
        String names = String.join(";", headers.keySet());
        StringBuilder request = new StringBuilder(
                method + "\n" + uri.getRawPath() + "\n" + Objects.requireNonNullElse(uri.getRawQuery(), "") + "\n");
        headers.forEach((name, value) -> request.append(name + ":" + value + "\n"));
        byte[] canonical = utf8(request + "\n" + names + "\n" + bodyHash);
        String scope = time.substring(0, time.indexOf('T')) + "/" + address.region() + "/s3/aws4_request";
        byte[] key = utf8("AWS4" + credentials.secretKey());
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        byte[] signature = hmac(key, String.join("\n", ALGORITHM, time, scope, hash(canonical, canonical.length)));
        headers.remove("host");
        headers.put(
                "Authorization",
                ALGORITHM + " Credential=" + credentials.accessKey() + "/" + scope + ", SignedHeaders=" + names
                        + ", Signature=" + HexFormat.of().formatHex(signature));
        return headers;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    static String hash(byte[] bytes, int length) {
        return HexFormat.of().formatHex(digest("SHA-256", bytes, length));
    }

    static byte[] digest(String algorithm, byte[] bytes, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(bytes, 0, length);
            return digest.digest();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }

    private static byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(utf8(text));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HmacSHA256", e);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
