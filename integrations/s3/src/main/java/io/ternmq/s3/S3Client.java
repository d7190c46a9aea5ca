package io.ternmq.s3;

import io.ternmq.s3.S3Http.Response;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.agrona.concurrent.EpochClock;

/** The requests that backups need. Not thread-safe. */
final class S3Client {
    private static final int PAGE_SIZE = 1_000;
    private static final int TEXT_BYTES_MAX = 4 * 1024 * 1024;
    private static final int HTTP_RANGE_NOT_SATISFIABLE = 416;
    private static final byte[] NO_BODY = {};

    /** The classes that cannot be read without a restore, at Amazon S3, Aliyun OSS and Tencent COS. */
    private static final Pattern ARCHIVE_CLASS = Pattern.compile("(?i)GLACIER|.*ARCHIVE");

    private static final Pattern ENCRYPTED = Pattern.compile("(?i)x-\\w+-server-side-encryption");

    private final S3Address address;
    private final S3Signature signature;
    private final EpochClock clock;
    private final S3Http http = new S3Http();

    /** Runs before each attempt of a request, and throws if the request must no longer be sent. */
    interface Guard {
        Guard NONE = () -> {};

        void check() throws IOException;
    }

    /** An object in a listing. The modification time comes from the storage server's clock. */
    record Listed(String name, long bytes, Instant modified, String storageClass) {
        boolean isInArchiveClass() {
            return ARCHIVE_CLASS.matcher(storageClass).matches();
        }
    }

    S3Client(S3Address address, S3Credentials.Source credentials, EpochClock clock) {
        this.address = address;
        this.signature = new S3Signature(address.region(), credentials);
        this.clock = clock;
    }

    String location() {
        return address.location();
    }

    byte[] get(String name, int bytesMax) throws IOException {
        return read("GET", path(name), Math.max(bytesMax, TEXT_BYTES_MAX))
                .body()
                .toByteArray();
    }

    /** Asks for the first byte, because the response to HEAD cannot say whether the object or its bucket is missing. */
    boolean exists(String name) throws IOException {
        Response response =
                send("GET", path(name), Map.of("range", "bytes=0-0"), NO_BODY, 0, Integer.MAX_VALUE, Guard.NONE);
        if (response.isSuccess()
                || response.status() == HTTP_RANGE_NOT_SATISFIABLE // an empty object
                || response.describe().contains("InvalidObjectState")) {
            return true;
        }
        if (response.describe().contains("NoSuchKey")) {
            return false;
        }
        throw failure("GET", path(name), response);
    }

    /** Returns whether Intelligent-Tiering has archived the object, which a listing does not show. */
    boolean isInArchiveTier(String name) throws IOException {
        return read("HEAD", path(name), TEXT_BYTES_MAX)
                .headers()
                .firstValue("x-amz-archive-status")
                .isPresent();
    }

    /** Uploads an object. The server verifies the bytes against the hash in the request's signature. */
    void put(String name, byte[] bytes, int length) throws IOException {
        put(name, bytes, length, Guard.NONE);
    }

    void put(String name, byte[] bytes, int length, Guard guard) throws IOException {
        requireStored(name, upload(name, bytes, length, Map.of(), guard));
    }

    /** Like {@link #put}, but returns false if the condition's header has kept the server from replacing an object. */
    boolean create(String name, byte[] bytes, Map<String, String> condition) throws IOException {
        Response response = upload(name, bytes, bytes.length, condition, Guard.NONE);
        if (response.saysExists()) {
            return false;
        }
        requireStored(name, response);
        return true;
    }

    /** Tries to replace an existing, empty object, and returns whether the condition's header has prevented that. */
    boolean keeps(String name, Map<String, String> condition) throws IOException {
        Response response = upload(name, NO_BODY, 0, condition, Guard.NONE);
        boolean isRejected = response.status() == HttpURLConnection.HTTP_BAD_REQUEST
                || response.status() == HttpURLConnection.HTTP_NOT_IMPLEMENTED;
        if (!response.isSuccess() && !response.saysExists() && !isRejected) {
            throw failure("PUT", path(name), response);
        }
        return response.saysExists();
    }

    private Response upload(String name, byte[] bytes, int length, Map<String, String> condition, Guard guard)
            throws IOException {
        Map<String, String> headers = uploadHeaders(bytes, length);
        headers.putAll(condition);
        return send("PUT", path(name), headers, bytes, length, TEXT_BYTES_MAX, guard);
    }

    private void requireStored(String name, Response response) throws IOException {
        if (!response.isSuccess()) {
            throw failure("PUT", path(name), response);
        }
        // Some providers confirm the encryption under a prefix of their own, such as x-oss-.
        if (address.parameters().containsKey(S3Address.SSE)
                && response.headers().map().keySet().stream().noneMatch(ENCRYPTED.asMatchPredicate())) {
            throw new IOException(location() + ": the server ignores the request to encrypt objects; remove the"
                    + " parameter sse, and use encryption-key=FILE instead");
        }
    }

    void delete(String name) throws IOException {
        delete(name, Guard.NONE);
    }

    void delete(String name, Guard guard) throws IOException {
        Response response = send("DELETE", path(name), Map.of(), NO_BODY, 0, TEXT_BYTES_MAX, guard);
        // Some S3-compatible servers report a missing object, but Amazon S3 does not.
        if (!response.isSuccess() && !response.describe().contains("NoSuchKey")) {
            throw failure("DELETE", path(name), response);
        }
    }

    List<Listed> list(String namePrefix) throws IOException {
        return list(namePrefix, "", Integer.MAX_VALUE);
    }

    /** Returns the first objects whose names sort after the given one, in ascending order. */
    List<Listed> list(String namePrefix, String after, int countMax) throws IOException {
        return list(namePrefix, after, countMax, Math.min(countMax, PAGE_SIZE));
    }

    List<Listed> list(String namePrefix, String after, int countMax, int pageSize) throws IOException {
        List<Listed> all = new ArrayList<>();
        String token = "";
        do {
            String query = (token.isEmpty() ? "" : "continuation-token=" + encode(token) + "&")
                    + "delimiter=%2F&list-type=2&max-keys=" + pageSize + "&prefix="
                    + encode(address.prefix() + namePrefix)
                    + (after.isEmpty() ? "" : "&start-after=" + encode(address.prefix() + after));
            List<Listed> page = new ArrayList<>();
            String next = parse(read("GET", "?" + query, TEXT_BYTES_MAX).body().toByteArray(), page);
            if (!next.isEmpty() && next.equals(token)) {
                throw new IOException(location() + ": the listing repeats a page");
            }
            token = next;
            page.removeIf(listed -> listed.name().compareTo(after) <= 0); // not every server knows start-after
            all.addAll(page);
        } while (!token.isEmpty() && all.size() < countMax);
        return all.subList(0, Math.min(all.size(), countMax));
    }

    /** Adds a page's objects, and returns the token of the next page; empty after the last. */
    private String parse(byte[] page, List<Listed> all) throws IOException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        Map<String, String> fields = new HashMap<>();
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new ByteArrayInputStream(page));
            while (xml.hasNext()) {
                xml.next();
                if (xml.isStartElement()
                        && xml.getLocalName()
                                .matches("Key|Size|LastModified|StorageClass|IsTruncated|NextContinuationToken")) {
                    fields.put(xml.getLocalName(), xml.getElementText());
                } else if (xml.isEndElement() && xml.getLocalName().equals("Contents")) {
                    all.add(new Listed(
                            fields.getOrDefault("Key", "")
                                    .substring(address.prefix().length()),
                            Long.parseLong(fields.getOrDefault("Size", "")),
                            Instant.parse(fields.getOrDefault("LastModified", "")),
                            fields.getOrDefault("StorageClass", "")));
                    fields.remove("StorageClass");
                }
            }
        } catch (XMLStreamException | IllegalArgumentException | IndexOutOfBoundsException | DateTimeException e) {
            throw new IOException(location() + ": a malformed listing (expected: an S3-compatible server)", e);
        }
        // An incomplete listing must fail, because pruning relies on seeing every manifest.
        String token = fields.getOrDefault("NextContinuationToken", "");
        if (!"false".equals(fields.get("IsTruncated")) && token.isEmpty()) {
            throw new IOException(location() + ": an incomplete listing (expected: a server with ListObjectsV2)");
        }
        return "false".equals(fields.get("IsTruncated")) ? "" : token;
    }

    private String path(String name) {
        return "/" + encode(address.prefix() + name).replace("%2F", "/");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A")
                .replace("%7E", "~");
    }

    private static byte[] md5(byte[] bytes, int length) {
        try {
            MessageDigest digest = MessageDigest.getInstance("MD5");
            digest.update(bytes, 0, length);
            return digest.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has MD5", e);
        }
    }

    private Map<String, String> uploadHeaders(byte[] body, int length) {
        Map<String, String> headers = new HashMap<>();
        // A bucket with Object Lock rejects an upload without this header.
        headers.put("content-md5", Base64.getEncoder().encodeToString(md5(body, length)));
        String encryption = address.parameters().get(S3Address.SSE);
        if (encryption != null) {
            headers.put("x-amz-server-side-encryption", encryption);
        }
        String key = address.parameters().get(S3Address.SSE_KEY);
        if (key != null) {
            headers.put("x-amz-server-side-encryption-aws-kms-key-id", key);
        }
        return headers;
    }

    private Response read(String method, String rest, int bytesMax) throws IOException {
        Response response = send(method, rest, Map.of(), NO_BODY, 0, bytesMax, Guard.NONE);
        if (!response.isSuccess()) {
            throw failure(method, rest, response);
        }
        return response;
    }

    private Response send(
            String method, String rest, Map<String, String> headers, byte[] body, int length, int bytesMax, Guard guard)
            throws IOException {
        URI uri = address.uri(rest);
        S3Http.Attempt signed = () -> {
            guard.check();
            return signature.sign(method, uri, headers, body, length, clock.time());
        };
        return http.send(location() + ": " + method, signed, bytesMax);
    }

    private IOException failure(String method, String rest, Response response) {
        URI uri = address.uri(rest);
        String problem = response.describe();
        if (problem.contains("NoSuchKey")) {
            return new NoSuchFileException(uri.getPath());
        }
        if (problem.contains("InvalidObjectState")) {
            return new IOException(uri.getPath() + " is archived; restore the bucket's archived objects with its"
                    + " provider's tools, and try again");
        }
        boolean needsVirtualHost = problem.matches(".*(SecondLevel|PathStyle)DomainForbidden.*");
        return new IOException(location() + ": " + method + " failed: " + problem
                + (needsVirtualHost
                        ? "; write the destination as s3+https://BUCKET.HOST/PREFIX?addressing=virtual"
                        : ""));
    }
}
