package io.ternmq.kafka.connection;

import io.ternmq.kafka.api.ApiVersionsApi;
import io.ternmq.kafka.codec.Api;
import io.ternmq.kafka.codec.KafkaError;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The APIs that are served, with their handlers. Filled before the first connection; any thread may then read it. */
public final class ApiTable {

    private final Map<Integer, Entry<?, ?>> entries = new TreeMap<>();
    private final Set<Integer> briefKeys = new HashSet<>();
    private final Map<String, Short> features = new TreeMap<>();

    /** When a connection starts a request. */
    public enum Mode {
        /** After the earlier requests have completed, if the client has authenticated. */
        SERIAL,
        /** Like {@link #SERIAL}, but also beside earlier requests of this mode. */
        PIPELINED,
        /** Like {@link #SERIAL}, but also before the client has authenticated. */
        PUBLIC
    }

    record Entry<Q extends Record, R extends Record>(Api<Q, R> api, Mode mode, ApiHandler<Q, R> handler) {}

    public ApiTable() {
        add(ApiVersionsApi.API, Mode.PUBLIC, (request, exchange) -> {
            exchange.connection().setSoftwareName(request.clientSoftwareName());
            exchange.respond(versions(KafkaError.NONE));
        });
    }

    public <Q extends Record, R extends Record> void add(Api<Q, R> api, ApiHandler<Q, R> handler) {
        add(api, Mode.SERIAL, handler);
    }

    public <Q extends Record, R extends Record> void add(Api<Q, R> api, Mode mode, ApiHandler<Q, R> handler) {
        if (entries.putIfAbsent(api.key(), new Entry<>(api, mode, handler)) != null) {
            throw new IllegalArgumentException("API key: " + api.key() + " (expected: one that has no handler yet)");
        }
    }

    /** Marks APIs whose responses are small, or grow only with their requests. They run even while memory is scarce. */
    public void markBrief(Api<?, ?>... apis) {
        for (Api<?, ?> api : apis) {
            briefKeys.add(api.key());
        }
    }

    boolean isBrief(int key) {
        return briefKeys.contains(key);
    }

    /** Advertises one of Kafka's feature flags, at a level that never changes. */
    public void addFeature(String name, int level) {
        features.put(name, (short) level);
    }

    @Nullable
    Entry<?, ?> find(int key) {
        return entries.get(key);
    }

    ApiVersionsApi.Response versions(KafkaError error) {
        return new ApiVersionsApi.Response(
                error,
                entries.values().stream()
                        .map(Entry::api)
                        .map(api -> new ApiVersionsApi.Range(
                                (short) api.key(), (short) api.versionMin(), (short) api.versionMax()))
                        .toList(),
                0,
                features.entrySet().stream()
                        .map(each ->
                                new ApiVersionsApi.SupportedFeature(each.getKey(), each.getValue(), each.getValue()))
                        .toList(),
                0,
                features.entrySet().stream()
                        .map(each ->
                                new ApiVersionsApi.FinalizedFeature(each.getKey(), each.getValue(), each.getValue()))
                        .toList());
    }
}
