package io.ternmq.kafka.admin;

import io.ternmq.kafka.api.AlterConfigsApi;
import io.ternmq.kafka.api.DescribeConfigsApi;
import io.ternmq.kafka.api.IncrementalAlterConfigsApi;
import io.ternmq.kafka.api.ListConfigResourcesApi;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.node.admin.AdminCaller;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists, describes and alters the settings of each kind of {@link ConfigResource}. */
final class ConfigsHandler {
    private static final byte UNKNOWN_TYPE = 0;

    /** Bounds the names and values in one response, which a small request could otherwise make huge. */
    private static final long DESCRIBED_CHARS_MAX = 12 << 20;

    private final PartRunner runner;
    private final List<ConfigResource> resources;

    ConfigsHandler(PartRunner runner, List<ConfigResource> resources) {
        this.runner = runner;
        this.resources = resources;
    }

    private record Edit(byte type, String name, UnaryOperator<Map<String, String>> change) {}

    void list(ListConfigResourcesApi.Request request, KafkaExchange<ListConfigResourcesApi.Response> exchange) {
        Set<Byte> types = exchange.version() == 0
                ? Set.of(ListConfigResourcesApi.CLIENT_METRICS)
                : Set.copyOf(request.resourceTypes());
        runner.run(
                exchange.connection(),
                List.of(types),
                (admin, caller, wanted) -> list(wanted, caller, exchange.connection()),
                KafkaError.INVALID_REQUEST,
                (wanted, rejection) -> new ListConfigResourcesApi.Response(0, rejection.error(), List.of()),
                results -> exchange.respond(results.get(0)));
    }

    private ListConfigResourcesApi.Response list(Set<Byte> types, AdminCaller caller, KafkaConnection client) {
        // Kafka also has loggers and subscriptions of client telemetry, of which there are none here.
        Set<Byte> known =
                new HashSet<>(Set.of(ListConfigResourcesApi.BROKER_LOGGER, ListConfigResourcesApi.CLIENT_METRICS));
        resources.forEach(resource -> known.add(resource.type()));
        if (!known.containsAll(types)) {
            throw new AdminRejection(KafkaError.UNSUPPORTED_VERSION, "resource types: " + types);
        }
        return new ListConfigResourcesApi.Response(
                0,
                KafkaError.NONE,
                resources.stream()
                        .filter(resource -> types.isEmpty() || types.contains(resource.type()))
                        .flatMap(resource -> resource.names(caller, client)
                                .map(name -> new ListConfigResourcesApi.Resource(name, resource.type())))
                        .toList());
    }

    void describe(DescribeConfigsApi.Request request, KafkaExchange<DescribeConfigsApi.Response> exchange) {
        // The parts run one after the other. Most entries are defaults, which all topics share.
        Map<ConfigResource.Entry, DescribeConfigsApi.Config> shared = new HashMap<>();
        long[] chars = {0};
        runner.run(
                exchange.connection(),
                request.resources(),
                (admin, caller, wanted) -> {
                    List<String> keys = Objects.requireNonNullElse(wanted.configurationKeys(), List.of());
                    List<DescribeConfigsApi.Config> configs =
                            resource(wanted.resourceType()).describe(admin, caller, wanted.resourceName()).stream()
                                    .filter(entry -> keys.isEmpty() || keys.contains(entry.name()))
                                    .map(entry -> shared.computeIfAbsent(
                                            entry, absent -> config(entry, request.includeSynonyms())))
                                    .toList();
                    chars[0] += configs.stream()
                            .mapToLong(config -> (1L + config.synonyms().size())
                                    * (config.name().length()
                                            + String.valueOf(config.value()).length()))
                            .sum();
                    if (chars[0] > DESCRIBED_CHARS_MAX) {
                        throw new AdminRejection(
                                KafkaError.INVALID_REQUEST,
                                "settings: " + chars[0] + " characters (expected: at most " + DESCRIBED_CHARS_MAX
                                        + "; describe fewer resources at once)");
                    }
                    return new DescribeConfigsApi.Result(
                            KafkaError.NONE, null, wanted.resourceType(), wanted.resourceName(), configs);
                },
                KafkaError.INVALID_REQUEST,
                (wanted, rejection) -> new DescribeConfigsApi.Result(
                        rejection.error(),
                        rejection.getMessage(),
                        wanted.resourceType(),
                        wanted.resourceName(),
                        List.of()),
                results -> exchange.respond(new DescribeConfigsApi.Response(0, results)));
    }

    private static DescribeConfigsApi.Config config(ConfigResource.Entry entry, boolean withSynonyms) {
        byte source = entry.source().code;
        return new DescribeConfigsApi.Config(
                entry.name(),
                entry.value(),
                entry.isReadOnly(),
                entry.source() == ConfigResource.Source.DEFAULT,
                source,
                false,
                withSynonyms ? List.of(new DescribeConfigsApi.Synonym(entry.name(), entry.value(), source)) : List.of(),
                UNKNOWN_TYPE,
                null);
    }

    void replace(AlterConfigsApi.Request request, KafkaExchange<AlterConfigsApi.Response> exchange) {
        List<Edit> edits = request.resources().stream()
                .map(resource -> new Edit(resource.resourceType(), resource.resourceName(), before -> {
                    Map<String, String> values = new HashMap<>();
                    resource.configs()
                            .forEach(config -> values.put(config.name(), required(config.name(), config.value())));
                    return values;
                }))
                .toList();
        apply(edits, request.validateOnly(), exchange);
    }

    void alter(IncrementalAlterConfigsApi.Request request, KafkaExchange<AlterConfigsApi.Response> exchange) {
        List<Edit> edits = request.resources().stream()
                .map(resource -> new Edit(resource.resourceType(), resource.resourceName(), before -> {
                    Map<String, String> values = new HashMap<>(before);
                    resource.configs().forEach(config -> operate(config, values));
                    return values;
                }))
                .toList();
        apply(edits, request.validateOnly(), exchange);
    }

    private static void operate(IncrementalAlterConfigsApi.Config config, Map<String, String> values) {
        String name = config.name();
        switch (config.configOperation()) {
            case IncrementalAlterConfigsApi.SET -> values.put(name, required(name, config.value()));
            case IncrementalAlterConfigsApi.DELETE -> values.remove(name);
            case IncrementalAlterConfigsApi.APPEND, IncrementalAlterConfigsApi.SUBTRACT -> {
                if (!name.equals(TopicConfigs.CLEANUP_POLICY)) {
                    throw AdminRejection.invalidConfig("setting", name, "a list, for this operation");
                }
                Set<String> elements = new LinkedHashSet<>(elements(values.getOrDefault(name, TopicConfigs.DELETE)));
                elements(required(name, config.value()))
                        .forEach(
                                config.configOperation() == IncrementalAlterConfigsApi.APPEND
                                        ? elements::add
                                        : elements::remove);
                values.put(name, String.join(",", elements));
            }
            default ->
                throw new AdminRejection(
                        KafkaError.INVALID_REQUEST, "operation: " + config.configOperation() + " (expected: 0..3)");
        }
    }

    private static List<String> elements(String list) {
        return Stream.of(list.split(",", -1)).map(String::strip).toList();
    }

    static String required(String name, @Nullable String value) {
        if (value == null) {
            throw AdminRejection.invalidConfig(name, "null", "a value");
        }
        return value;
    }

    private void apply(List<Edit> edits, boolean validateOnly, KafkaExchange<AlterConfigsApi.Response> exchange) {
        runner.run(
                exchange.connection(),
                edits,
                (admin, caller, edit) -> {
                    List<String> ignored =
                            resource(edit.type).alter(admin, caller, edit.name, edit.change, validateOnly);
                    return new AlterConfigsApi.Result(
                            KafkaError.NONE,
                            IgnoredSettings.report(edit.name, ignored, validateOnly),
                            edit.type,
                            edit.name);
                },
                KafkaError.INVALID_CONFIG,
                (edit, rejection) ->
                        new AlterConfigsApi.Result(rejection.error(), rejection.getMessage(), edit.type, edit.name),
                results -> exchange.respond(new AlterConfigsApi.Response(0, results)));
    }

    private ConfigResource resource(byte type) {
        return resources.stream()
                .filter(resource -> resource.type() == type)
                .findAny()
                .orElseThrow(() -> new AdminRejection(
                        KafkaError.INVALID_REQUEST,
                        "resource type: " + type + " (expected: one of "
                                + resources.stream().map(ConfigResource::type).toList() + ")"));
    }
}
