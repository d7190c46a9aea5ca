package io.ternmq.http.shards;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.QueryStringEncoder;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.auth.TrustedProxies;
import io.ternmq.http.call.HttpCall;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request to shards on behalf of a caller.
 *
 * @param path URL-encoded
 * @param headers the headers to forward
 * @param body empty for none
 * @param caller the caller, as encoded by {@link ShardToken}
 * @param memory charged for the shards' responses until the caller's response is sent
 */
record ShardRequest(
        HttpMethod method,
        String path,
        Map<String, String> query,
        Map<String, String> headers,
        Buffer body,
        String caller,
        MemoryLimit.Share memory) {
    /** The query parameter that selects one shard. */
    static final String BROKER = "broker";

    private static final List<String> HEADERS = List.of("Accept", "Content-Type");

    static ShardRequest of(HttpCall httpCall, MemoryLimit.Share memory) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (String name : HEADERS) {
            String value = httpCall.request().getHeader(name);
            if (value != null) {
                headers.put(name, value);
            }
        }
        headers.put(TrustedProxies.FORWARDED_FOR, httpCall.origin().ip());
        Map<String, String> query = new LinkedHashMap<>();
        new QueryStringDecoder(httpCall.request().uri())
                .parameters()
                .forEach((name, values) -> query.put(name, values.get(0)));
        return new ShardRequest(
                httpCall.method(),
                httpCall.request().path(),
                query,
                headers,
                httpCall.body(),
                ShardToken.encodeCaller(httpCall.client().principal()),
                memory);
    }

    @Nullable
    String get(String name) {
        return query.get(name);
    }

    int limit(int defaultLimit) {
        String limit = query.get("limit");
        return limit == null ? defaultLimit : Integer.parseInt(limit);
    }

    /**
     * Returns a copy with changed query parameters.
     *
     * @param namesAndValues alternating names and values; an empty value removes the parameter
     */
    ShardRequest with(String... namesAndValues) {
        Map<String, String> changed = new LinkedHashMap<>(query);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            if (namesAndValues[i + 1].isEmpty()) {
                changed.remove(namesAndValues[i]);
            } else {
                changed.put(namesAndValues[i], namesAndValues[i + 1]);
            }
        }
        return new ShardRequest(method, path, changed, headers, body, caller, memory);
    }

    ShardRequest with(Map<String, String> more) {
        return with(more.entrySet().stream()
                .flatMap(parameter -> Stream.of(parameter.getKey(), parameter.getValue()))
                .toArray(String[]::new));
    }

    /** Creates a GET request. */
    static ShardRequest newGet(String path, String caller, MemoryLimit.Share memory) {
        return new ShardRequest(HttpMethod.GET, path, Map.of(), Map.of(), Buffer.buffer(), caller, memory);
    }

    /** Creates a GET request of the same caller for another path, without parameters. */
    ShardRequest newGet(String otherPath) {
        return new ShardRequest(HttpMethod.GET, otherPath, Map.of(), Map.of(), Buffer.buffer(), caller, memory);
    }

    ShardRequest withBody(Buffer otherBody) {
        return new ShardRequest(method, path, query, headers, otherBody, caller, memory);
    }

    ShardRequest withPath(String otherPath) {
        return new ShardRequest(method, otherPath, query, headers, body, caller, memory);
    }

    /** URL-encodes a path segment. */
    static String escaped(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the last path segment, decoded. */
    static String lastSegment(String path) {
        return URLDecoder.decode(path.substring(path.lastIndexOf('/') + 1).replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Returns the path without its last {@code parts} segments. */
    String parentPath(int parts) {
        List<String> all = List.of(path.split("/", -1));
        return String.join("/", all.subList(0, all.size() - parts));
    }

    String uri() {
        QueryStringEncoder uri = new QueryStringEncoder(path);
        query.forEach(uri::addParam);
        return uri.toString();
    }
}
