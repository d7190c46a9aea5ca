package io.ternmq.s3;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** AWS Signature Version 4. */
final class S3Signature {
    private static final String ACCESS_KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET_KEY = "AWS_SECRET_ACCESS_KEY";
    private static final String TOKEN = "AWS_SESSION_TOKEN";
    private static final String ALGORITHM = "AWS4-HMAC-SHA256";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final S3Address address;

    S3Signature(S3Address address) {
        this.address = address;
    }

    /**
     * Returns the headers to add to a request. Credentials are read each time, so that they can be rotated.
     *
     * @param uri with its path and sorted query encoded by {@link #encode}
     */
    Map<String, String> headers(String method, URI uri, String bodyHash, long nowMs) throws IOException {
        Map<String, String> credentials = credentials();
        String time = TIME.format(Instant.ofEpochMilli(nowMs));
        Map<String, String> headers =
                new TreeMap<>(Map.of("host", address.host(), "x-amz-content-sha256", bodyHash, "x-amz-date", time));
        if (!credentials.getOrDefault(TOKEN, "").isEmpty()) {
            headers.put("x-amz-security-token", credentials.get(TOKEN));
        }
        String names = String.join(";", headers.keySet());
        StringBuilder request = new StringBuilder(
                method + "\n" + uri.getRawPath() + "\n" + Objects.requireNonNullElse(uri.getRawQuery(), "") + "\n");
        headers.forEach((name, value) -> request.append(name + ":" + value + "\n"));
        byte[] canonical = utf8(request + "\n" + names + "\n" + bodyHash);
        String scope = time.substring(0, time.indexOf('T')) + "/" + address.region() + "/s3/aws4_request";
        byte[] key = utf8("AWS4" + credentials.get(SECRET_KEY));
        for (String part : scope.split("/", -1)) {
            key = hmac(key, part);
        }
        byte[] signature = hmac(key, String.join("\n", ALGORITHM, time, scope, hash(canonical, canonical.length)));
        headers.remove("host");
        headers.put(
                "Authorization",
                ALGORITHM + " Credential=" + credentials.get(ACCESS_KEY) + "/" + scope + ", SignedHeaders=" + names
                        + ", Signature=" + HexFormat.of().formatHex(signature));
        return headers;
    }

    private Map<String, String> credentials() throws IOException {
        Path file = address.credentialsFile();
        Map<String, String> values = file == null ? System.getenv() : new HashMap<>();
        if (file != null) {
            if (!Files.isReadable(file)) {
                throw new IOException("credentials: " + file + " (expected: a readable file)");
            }
            for (String line : Files.readAllLines(file)) {
                String[] pair = line.split("=", 2);
                values.put(pair[0].strip().toUpperCase(Locale.ROOT), pair[pair.length - 1].strip());
            }
        }
        if (values.getOrDefault(ACCESS_KEY, "").isEmpty()
                || values.getOrDefault(SECRET_KEY, "").isEmpty()) {
            throw new IOException("credentials: missing (expected: " + ACCESS_KEY + " and " + SECRET_KEY + " in "
                    + (file == null ? "the environment, or in the file that ?credentials=FILE names" : file) + ")");
        }
        for (String name : List.of(ACCESS_KEY, SECRET_KEY, TOKEN)) {
            // Reject invalid characters here. The HTTP client's own error would quote the credentials, and errors are
            // logged and shown in the status.
            if (!values.getOrDefault(name, "").matches("\\p{Print}*")) {
                throw new IOException("credentials: " + name + " (expected: printable ASCII, without a line break)");
            }
        }
        return values;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    static String hash(byte[] bytes, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes, 0, length);
            return HexFormat.of().formatHex(digest.digest());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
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
