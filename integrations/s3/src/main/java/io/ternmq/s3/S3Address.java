package io.ternmq.s3;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket, addressed in path style.
 *
 * @param origin the scheme and authority of requests
 * @param prefix of the keys; empty or ending with a slash
 * @param credentialsFile null to use the environment
 */
record S3Address(
        URI origin,
        String bucket,
        String prefix,
        String region,
        @Nullable Path credentialsFile) {
    /** The region that S3-compatible servers without regions expect. It is used only in signatures. */
    private static final String REGION = "us-east-1";

    private static final Pattern FORM = Pattern.compile(
            "s3\\+(https?://(?:[\\w.-]+|\\[[0-9A-Fa-f:]+])(?::\\d{1,5})?)/([\\w.-]{3,63})(/[\\w./=-]*)?(?:\\?(.*))?");

    /** Errors do not quote the address, because a malformed one may contain a secret. */
    static S3Address parse(String destination) {
        Matcher parts = FORM.matcher(destination);
        if (!parts.matches() || URI.create(parts.group(1)).getHost() == null) {
            throw new IllegalArgumentException(
                    "destination: not a bucket's URL (expected: s3+https://HOST/BUCKET/PREFIX"
                            + " or s3+http://..., without user or password; a prefix of letters, digits and . _ - = /)");
        }
        List<String> folders = Stream.of(
                        Objects.requireNonNullElse(parts.group(3), "").split("/", -1))
                .filter(folder -> !folder.isEmpty())
                .toList();
        if (folders.contains(".") || folders.contains("..")) {
            throw new IllegalArgumentException("destination: a prefix with . or .. (expected: plain names)");
        }
        String region = REGION;
        Path credentialsFile = null;
        for (String parameter :
                parts.group(4) == null ? new String[0] : parts.group(4).split("&", -1)) {
            String value = parameter.substring(parameter.indexOf('=') + 1);
            if (parameter.matches("region=[\\w-]+")) {
                region = value;
            } else if (parameter.matches("credentials=.+")) {
                credentialsFile = Path.of(value);
            } else {
                throw new IllegalArgumentException(
                        "destination: an unknown parameter (expected: region=NAME or credentials=FILE)");
            }
        }
        String prefix = folders.stream().map(folder -> folder + "/").collect(Collectors.joining());
        return new S3Address(URI.create(parts.group(1)), parts.group(2), prefix, region, credentialsFile);
    }

    /** Returns the Host header as the HTTP client sends it. */
    String host() {
        int usualPort = origin.getScheme().equals("https") ? 443 : 80;
        return origin.getPort() == usualPort ? origin.getHost() : origin.getRawAuthority();
    }

    String location() {
        return "s3+" + origin + "/" + bucket + "/" + prefix;
    }
}
