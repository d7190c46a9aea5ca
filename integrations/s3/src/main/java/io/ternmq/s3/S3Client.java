package io.ternmq.s3;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.agrona.concurrent.EpochClock;

/** The four requests that backups need. Retries temporary failures, and follows no redirect. Not thread-safe. */
final class S3Client {
    private static final int TRIES_MAX = 4;
    private static final int PAGE_SIZE = 1_000;
    private static final long FIRST_RETRY_MS = 250;
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final int TEXT_BYTES_MAX = 4 * 1024 * 1024;
    private static final byte[] NO_BODY = {};
    private static final Pattern ERROR = Pattern.compile("<(Code|Message)>([^<\\p{Cntrl}]{1,200})<");

    private final S3Address address;
    private final S3Signature signature;
    private final EpochClock clock;

    /** An object in a listing. The modification time comes from the storage server's clock. */
    record Listed(String name, long bytes, Instant modified) {}

    /**
     * Holds the one HTTP client of the process, created on first use. It is shared because Java 17 cannot close an HTTP
     * client.
     */
    private static final class Shared {
        static final HttpClient HTTP = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
    }

    private record Response(int status, ByteArrayOutputStream body) {}

    S3Client(S3Address address, EpochClock clock) {
        this.address = address;
        this.signature = new S3Signature(address);
        this.clock = clock;
    }

    String location() {
        return address.location();
    }

    byte[] get(String name, int bytesMax) throws IOException {
        return request("GET", path(name), NO_BODY, 0, Math.max(bytesMax, TEXT_BYTES_MAX));
    }

    /** Uploads an object. The server verifies the bytes against the hash in the request's signature. */
    void put(String name, byte[] bytes, int length) throws IOException {
        byte[] unused = request("PUT", path(name), bytes, length, TEXT_BYTES_MAX);
    }

    void delete(String name) throws IOException {
        try {
            byte[] unused = request("DELETE", path(name), NO_BODY, 0, TEXT_BYTES_MAX);
        } catch (NoSuchFileException gone) {
            // some S3-compatible servers report a missing object, but Amazon S3 does not
        }
    }

    List<Listed> list(String namePrefix) throws IOException {
        return list(namePrefix, PAGE_SIZE);
    }

    List<Listed> list(String namePrefix, int pageSize) throws IOException {
        List<Listed> all = new ArrayList<>();
        String token = "";
        do {
            String query = (token.isEmpty() ? "" : "continuation-token=" + S3Signature.encode(token) + "&")
                    + "delimiter=%2F&list-type=2&max-keys=" + pageSize + "&prefix="
                    + S3Signature.encode(address.prefix() + namePrefix);
            String next = parse(request("GET", "?" + query, NO_BODY, 0, TEXT_BYTES_MAX), all);
            if (!next.isEmpty() && next.equals(token)) {
                throw new IOException(location() + ": the listing repeats a page");
            }
            token = next;
        } while (!token.isEmpty());
        return all;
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
                        && xml.getLocalName().matches("Key|Size|LastModified|IsTruncated|NextContinuationToken")) {
                    fields.put(xml.getLocalName(), xml.getElementText());
                } else if (xml.isEndElement() && xml.getLocalName().equals("Contents")) {
                    all.add(new Listed(
                            fields.getOrDefault("Key", "")
                                    .substring(address.prefix().length()),
                            Long.parseLong(fields.getOrDefault("Size", "")),
                            Instant.parse(fields.getOrDefault("LastModified", ""))));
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
        return "/" + S3Signature.encode(address.prefix() + name).replace("%2F", "/");
    }

    private byte[] request(String method, String rest, byte[] body, int length, int bytesMax) throws IOException {
        URI uri = URI.create(address.origin() + "/" + address.bucket() + rest);
        String bodyHash = S3Signature.hash(body, length);
        String problem = "";
        try {
            for (int tries = 0; tries < TRIES_MAX; tries++) {
                TimeUnit.MILLISECONDS.sleep(tries == 0 ? 0 : FIRST_RETRY_MS << (2 * (tries - 1)));
                HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.ofByteArray(body, 0, length));
                signature.headers(method, uri, bodyHash, clock.time()).forEach(request::header);
                try {
                    Response response = send(request.build(), bytesMax);
                    if (response.status / 100 == 2) {
                        return response.body.toByteArray();
                    }
                    problem = describe(response);
                    if (problem.contains("NoSuchKey")) {
                        throw new NoSuchFileException(uri.getPath());
                    }
                    if (response.status < 500 && response.status != 429 && !problem.contains("RequestTimeout")) {
                        break;
                    }
                } catch (ExecutionException e) {
                    problem = String.valueOf(e.getCause());
                } catch (TimeoutException e) {
                    problem = "no response within " + REQUEST_TIMEOUT.toSeconds() + " s";
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException(location() + ": " + method + " failed: " + problem);
    }

    private static Response send(HttpRequest request, int bytesMax)
            throws InterruptedException, ExecutionException, TimeoutException {
        var body = new ByteArrayOutputStream();
        var response = Shared.HTTP.sendAsync(
                request,
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(bytes -> {
                    if (bytes.length > bytesMax - body.size()) {
                        throw new IllegalStateException("a response of more than " + bytesMax + " bytes");
                    }
                    body.writeBytes(bytes);
                })));
        try {
            return new Response(
                    response.get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS).statusCode(), body);
        } finally {
            response.cancel(true);
        }
    }

    private static String describe(Response response) {
        return "HTTP " + response.status
                + ERROR.matcher(response.body.toString(StandardCharsets.UTF_8))
                        .results()
                        .limit(2)
                        .map(part -> ", " + part.group(2))
                        .collect(Collectors.joining());
    }
}
