package io.ternmq.s3;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket's URL.
 *
 * @param origin the scheme and authority of requests
 * @param bucketPath a slash and the bucket's name in path style; empty if the host names the bucket
 * @param prefix of the keys; empty or ending with a slash
 * @param parameters valid, by name
 */
record S3Address(URI origin, String bucketPath, String prefix, String region, Map<String, String> parameters) {
    static final String CREDENTIALS = "credentials";
    static final String PROFILE = "profile";
    static final String AUTH = "auth";
    static final String AUTH_ENDPOINT = "auth-endpoint";
    static final String SSE = "sse";
    static final String SSE_KEY = "sse-key";

    /** The region that S3-compatible servers without regions expect. It is used only in signatures. */
    private static final String REGION = "us-east-1";

    private static final String ORIGIN = "https?://(?:[\\w.-]+|\\[[0-9A-Fa-f:]+])(?::\\d{1,5})?";
    private static final Pattern FORM = Pattern.compile("s3\\+(" + ORIGIN + ")(/[\\w./=-]*)?(?:\\?(.*))?");

    /** The valid values, by the name of the parameter. */
    private static final Map<String, String> PARAMETERS = Map.ofEntries(
            Map.entry("region", "[\\w-]+"),
            Map.entry("addressing", "path|virtual"),
            Map.entry(CREDENTIALS, ".+"),
            Map.entry(PROFILE, ".+"),
            Map.entry(SSE, "AES256|aws:kms|aws:kms:dsse"),
            Map.entry(SSE_KEY, "[\\w:/-]{1,2048}"),
            Map.entry(AUTH, "instance|container|web-identity"),
            Map.entry(AUTH_ENDPOINT, ORIGIN + "/?"));

    private static final Pattern AMAZON_HOST = Pattern.compile(
            "(?:.+\\.)?s3(?:\\.dualstack)?(?:[.-][a-z]{2}(?:-[a-z]+)+-\\d)?\\.amazonaws\\.com(?:\\.cn)?");

    /** The hosts of Amazon S3, Aliyun OSS and Tencent COS that begin with a bucket's name. Group 1 is the region. */
    private static final List<Pattern> VIRTUAL_HOSTS = Stream.of(
                    ".+\\.s3(?:\\.dualstack)?(?:[.-]([a-z]{2}(?:-[a-z]+)+-\\d))?\\.amazonaws\\.com(?:\\.cn)?",
                    "[\\w-]{3,63}(?:\\.s3)?\\.oss-([\\w-]+?)(?:-internal)?\\.aliyuncs\\.com",
                    "[\\w-]{3,63}\\.cos\\.([\\w-]+)\\.myqcloud\\.com")
            .map(Pattern::compile)
            .toList();

    /** Errors do not quote the address, because a malformed one may contain a secret. */
    static S3Address parse(String destination) {
        Matcher parts = FORM.matcher(destination);
        if (!parts.matches() || URI.create(parts.group(1)).getHost() == null) {
            throw new IllegalArgumentException(
                    "destination: not a bucket's URL (expected: s3+https://HOST/BUCKET/PREFIX"
                            + " or s3+http://..., without user or password; a prefix of letters, digits and . _ - = /)");
        }
        URI origin = URI.create(parts.group(1));
        List<String> folders = Stream.of(
                        Objects.requireNonNullElse(parts.group(2), "").split("/", -1))
                .filter(folder -> !folder.isEmpty())
                .toList();
        if (folders.contains(".") || folders.contains("..")) {
            throw new IllegalArgumentException("destination: a prefix with . or .. (expected: plain names)");
        }
        Map<String, String> parameters = parameters(parts.group(3));
        Optional<Matcher> known = VIRTUAL_HOSTS.stream()
                .map(host -> host.matcher(origin.getHost()))
                .filter(Matcher::matches)
                .findFirst();
        boolean isVirtual = parameters
                .getOrDefault("addressing", known.isPresent() ? "virtual" : "path")
                .equals("virtual");
        if (!isVirtual && (folders.isEmpty() || !folders.get(0).matches("[\\w.-]{3,63}"))) {
            throw new IllegalArgumentException("destination: no bucket (expected: s3+https://HOST/BUCKET/PREFIX, or"
                    + " s3+https://BUCKET.HOST/PREFIX?addressing=virtual)");
        }
        String prefix = folders.stream()
                .skip(isVirtual ? 0 : 1)
                .map(folder -> folder + "/")
                .collect(Collectors.joining());
        String region = parameters.getOrDefault(
                "region", known.map(host -> host.group(1)).orElse(REGION));
        return new S3Address(origin, isVirtual ? "" : "/" + folders.get(0), prefix, region, parameters);
    }

    private static Map<String, String> parameters(@Nullable String query) {
        Map<String, String> found = new HashMap<>();
        for (String parameter : query == null ? new String[0] : query.split("&", -1)) {
            String[] pair = parameter.split("=", 2);
            String valid = PARAMETERS.get(pair[0]);
            if (valid == null || pair.length < 2 || !pair[1].matches(valid)) {
                throw new IllegalArgumentException("destination: "
                        + (valid == null ? "an unknown parameter" : "an invalid " + pair[0])
                        + " (expected: region=NAME, addressing=path|virtual, credentials=FILE, profile=NAME,"
                        + " auth=instance|container|web-identity, auth-endpoint=URL, sse=AES256|aws:kms|aws:kms:dsse,"
                        + " sse-key=KMS_KEY or encryption-key=FILE)");
            }
            if (found.put(pair[0], pair[1]) != null) {
                throw new IllegalArgumentException("destination: " + pair[0] + " twice (expected: once)");
            }
        }
        if (found.containsKey(AUTH) != found.containsKey(AUTH_ENDPOINT)) {
            throw new IllegalArgumentException("destination: only one of auth and auth-endpoint (expected: both;"
                    + " the service that issues credentials has no default address)");
        }
        if (found.containsKey(AUTH) && (found.containsKey(CREDENTIALS) || found.containsKey(PROFILE))) {
            throw new IllegalArgumentException(
                    "destination: auth with credentials or profile (expected: one source of credentials)");
        }
        if (found.containsKey(SSE_KEY) && !found.getOrDefault(SSE, "").startsWith("aws:kms")) {
            throw new IllegalArgumentException(
                    "destination: sse-key without KMS (expected: with sse=aws:kms or sse=aws:kms:dsse)");
        }
        return Map.copyOf(found);
    }

    /** Returns whether the host is Amazon S3's. Other names in its domain, such as EC2's, can belong to any customer. */
    boolean isAtAmazon() {
        return AMAZON_HOST.matcher(origin.getHost()).matches();
    }

    /** @param rest a slash and a key, or a query on the bucket */
    URI uri(String rest) {
        return URI.create(origin + bucketPath + (bucketPath.isEmpty() && rest.startsWith("?") ? "/" : "") + rest);
    }

    String location() {
        return "s3+" + origin + bucketPath + "/" + prefix;
    }
}
