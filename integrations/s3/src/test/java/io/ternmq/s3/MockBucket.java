package io.ternmq.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A virtual-hosted bucket on the loopback address, with what SeaweedFS lacks: Object Lock's demand for a checksum, KMS,
 * archived objects, other providers' conditional writes, and faults. It checks no signatures.
 */
final class MockBucket implements AutoCloseable {
    static final String SSE = "x-amz-server-side-encryption";

    private static final String TIERED = "INTELLIGENT_TIERING";

    /** An object that is not in the class STANDARD is archived. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Stored(byte[] bytes, String storageClass, Instant modified) {}

    final List<Headers> requests = new CopyOnWriteArrayList<>();
    volatile String defaultClass = "STANDARD";
    volatile boolean encrypts = true;

    /** The header that forbids replacing an object. With a provider's own, the standard one is rejected. */
    volatile String condition = "If-None-Match";

    /** Each of these handles one request instead of the bucket. */
    final Queue<HttpHandler> faults = new ConcurrentLinkedQueue<>();

    final List<Integer> clientPorts = new CopyOnWriteArrayList<>();

    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final Map<String, Stored> objects = new ConcurrentSkipListMap<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

    MockBucket() throws IOException {
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    String destination(String parameters) {
        return "s3+http://127.0.0.1:" + server.getAddress().getPort() + "/tern?addressing=virtual" + parameters;
    }

    void archivePieces(String storageClass) {
        Instant old = Instant.now().minus(Duration.ofDays(100));
        objects.replaceAll((key, one) -> key.contains(".part") ? new Stored(one.bytes(), storageClass, old) : one);
    }

    private void handle(HttpExchange call) throws IOException {
        requests.add(call.getRequestHeaders());
        clientPorts.add(call.getRemoteAddress().getPort());
        HttpHandler fault = faults.poll();
        if (fault != null) {
            fault.handle(call);
            return;
        }
        String key = call.getRequestURI().getPath().substring(1);
        byte[] body = call.getRequestBody().readAllBytes();
        Stored stored = objects.get(key);
        String encryption = call.getRequestHeaders().getFirst(SSE);
        if (encryption != null && !call.getRequestMethod().equals("PUT")) {
            respond(call, 400, "<Code>InvalidArgument</Code>");
            return;
        }
        if (encryption != null && encrypts) {
            call.getResponseHeaders().add(SSE, encryption);
        }
        boolean isStandard = !condition.startsWith("x-");
        if (!isStandard && call.getRequestHeaders().containsKey("If-None-Match")) {
            respond(call, 501, "<Code>NotImplemented</Code>");
            return;
        }
        if (stored != null && call.getRequestHeaders().containsKey(condition)) {
            respond(call, condition.endsWith("overwrite") ? 409 : 412, "<Code>FileAlreadyExists</Code>");
            return;
        }
        switch (call.getRequestMethod()) {
            case "PUT" -> {
                boolean hasChecksum = md5(body).equals(call.getRequestHeaders().getFirst("Content-MD5"));
                if (hasChecksum) {
                    objects.put(key, new Stored(body, defaultClass, Instant.now()));
                }
                respond(call, hasChecksum ? 200 : 400, hasChecksum ? "" : "<Code>InvalidRequest</Code>");
            }
            case "DELETE" -> {
                objects.remove(key);
                respond(call, 204, "");
            }
            case "HEAD" -> {
                if (stored != null && stored.storageClass().equals(TIERED)) {
                    call.getResponseHeaders().add("x-amz-archive-status", "ARCHIVE_ACCESS");
                }
                respond(call, stored == null ? 404 : 200, "");
            }
            default -> {
                if (key.isEmpty()) {
                    String query = call.getRequestURI().getRawQuery();
                    respond(call, 200, list(URLDecoder.decode(query.replaceFirst(".*prefix=", ""), UTF_8)));
                } else if (stored == null) {
                    respond(call, 404, "<Code>NoSuchKey</Code>");
                } else if (!stored.storageClass().equals("STANDARD")) {
                    respond(call, 403, "<Code>InvalidObjectState</Code>");
                } else {
                    respond(call, 200, stored.bytes());
                }
            }
        }
    }

    private String list(String prefix) {
        var xml = new StringBuilder("<ListBucketResult><IsTruncated>false</IsTruncated>");
        objects.forEach((key, one) -> xml.append(
                key.startsWith(prefix)
                        ? "<Contents><Key>" + key + "</Key><Size>" + one.bytes().length + "</Size><LastModified>"
                                + one.modified() + "</LastModified><StorageClass>" + one.storageClass()
                                + "</StorageClass></Contents>"
                        : ""));
        return xml + "</ListBucketResult>";
    }

    private static String md5(byte[] bytes) throws IOException {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IOException(e);
        }
    }

    static void respond(HttpExchange call, int status, String text) throws IOException {
        respond(call, status, text.getBytes(UTF_8));
    }

    private static void respond(HttpExchange call, int status, byte[] body) throws IOException {
        try (call) {
            call.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
            if (body.length > 0) {
                call.getResponseBody().write(body);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
