package io.ternmq.http.openapi;

import io.ternmq.admin.AlertAdmin;
import io.ternmq.admin.ClusterAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ResponseSchema;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds the OpenAPI 3.1 document. Not thread-safe. */
public final class OpenApi {
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");
    private static final String JSON = "application/json";

    /** Overrides the schema names of some records, because existing generated clients use these class names. */
    private static final Map<Class<?>, String> SCHEMA_NAMES = Map.of(
            AlertAdmin.ActiveAlert.class,
            "AlertJson",
            AlertAdmin.ChannelChange.class,
            "ChannelBody",
            AlertAdmin.ChannelStatus.class,
            "ChannelJson",
            AlertAdmin.Silence.class,
            "SilenceJson",
            ClusterAdmin.NodeStatus.class,
            "Node");

    private final Map<String, Object> schemas = new TreeMap<>();

    private final Map<String, Class<?>> schemaTypes = new HashMap<>();
    private final Descriptions descriptions = Descriptions.load();

    private OpenApi() {}

    public static Map<String, Object> document(String version, List<Operation> operations) {
        OpenApi api = new OpenApi();
        Map<String, Map<String, Object>> paths = new TreeMap<>();
        for (Operation operation : operations) {
            paths.computeIfAbsent(operation.path(), path -> new LinkedHashMap<>())
                    .put(
                            operation.method().name().toLowerCase(Locale.ROOT),
                            api.operation(operation, id(operation, operations)));
        }
        api.schemas.put("Problem", api.object(Problem.class));
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("openapi", "3.1.0");
        document.put(
                "info",
                Map.of(
                        "title",
                        "TernMQ",
                        "version",
                        version,
                        "description",
                        "Times are ISO 8601. Errors are RFC 9457 problems that name the field, its value and the "
                                + "expected value."));
        // Relative to this document, so that it is right under any path prefix.
        document.put("servers", List.of(Map.of("url", "../..")));
        document.put("paths", paths);
        document.put(
                "components",
                Map.of(
                        "schemas",
                        api.schemas,
                        "securitySchemes",
                        Map.of("token", Map.of("type", "http", "scheme", "bearer"))));
        document.put("security", List.of(Map.of(), Map.of("token", List.of())));
        return document;
    }

    private Map<String, Object> operation(Operation operation, String id) {
        Map<String, Object> described = new LinkedHashMap<>();
        described.put("tags", List.of(tag(operation)));
        described.put("operationId", id);
        described.put("summary", operation.summary());
        List<Object> parameters = new ArrayList<>();
        Matcher names = PATH_PARAMETER.matcher(operation.path());
        while (names.find()) {
            parameters.add(Map.of(
                    "name",
                    names.group(1),
                    "in",
                    "path",
                    "required",
                    true,
                    "description",
                    Objects.requireNonNullElse(descriptions.ofProperty("path", names.group(1)), ""),
                    "schema",
                    Map.of("type", "string")));
        }
        operation.parameters().forEach(parameter -> parameters.add(parameter(parameter)));
        described.put("parameters", parameters);
        if (operation.body() != null) {
            described.put(
                    "requestBody", Map.of("content", requestContent(operation.body(), operation.acceptsRawBody())));
        }
        Map<String, Object> problem = Map.of(
                "description",
                "Error",
                "content",
                Map.of("application/problem+json", Map.of("schema", reference("Problem"))));
        described.put("responses", Map.of("2XX", response(operation.response()), "default", problem));
        return described;
    }

    private Map<String, Object> requestContent(Class<?> body, boolean takesRawBody) {
        Map<String, Object> content = new LinkedHashMap<>();
        content.put(JSON, Map.of("schema", schema(body)));
        if (takesRawBody) {
            content.put("application/octet-stream", Map.of("schema", Map.of("type", "string", "format", "binary")));
        }
        return content;
    }

    /** Returns a unique operation id. If two ids collide, the operation outside the API's base path gets a suffix. */
    private static String id(Operation operation, List<Operation> all) {
        String id = id(operation);
        boolean isTaken = !operation.path().startsWith(HttpCall.BASE)
                && all.stream().filter(other -> id(other).equals(id)).count() > 1;
        return isTaken ? id + "-at-root" : id;
    }

    private static String id(Operation operation) {
        return operation.method().name().toLowerCase(Locale.ROOT)
                + resource(operation).replaceAll("[^A-Za-z0-9]+", "-").replaceAll("-$", "");
    }

    private static String tag(Operation operation) {
        return resource(operation).split("/", 3)[1];
    }

    private static String resource(Operation operation) {
        String path = operation.path();
        return path.startsWith(HttpCall.BASE) ? path.substring(HttpCall.BASE.length()) : path;
    }

    private static Map<String, Object> parameter(Parameter<?> parameter) {
        Map<String, Object> schema = new TreeMap<>(parameter.schema());
        schema.put("type", parameter.type());
        return Map.of(
                "name",
                parameter.name(),
                "in",
                "query",
                "required",
                parameter.isRequired(),
                "description",
                parameter.doc() + " Expected: " + parameter.expected() + ".",
                "schema",
                schema);
    }

    private Map<String, Object> response(ResponseSchema response) {
        if (response.type() == Void.class) {
            return Map.of("description", "Success, with no content");
        }
        if (response.form() == ResponseSchema.Form.TEXT) {
            Map<String, Object> content = new LinkedHashMap<>();
            response.mediaTypes().forEach(type -> content.put(type, Map.of("schema", Map.of("type", "string"))));
            return Map.of("description", "Done", "content", content);
        }
        Object schema = schema(response.type());
        if (response.form() != ResponseSchema.Form.ONE) {
            Map<String, Object> members = new LinkedHashMap<>();
            members.put("items", Map.of("type", "array", "items", schema, "description", "The results."));
            if (response.form() == ResponseSchema.Form.FIRST || response.form() == ResponseSchema.Form.SEARCH) {
                members.put(
                        "truncated",
                        Map.of(
                                "type",
                                "boolean",
                                "description",
                                "True if the list was cut, so that there may be more results."));
            }
            if (response.form() == ResponseSchema.Form.PAGE || response.form() == ResponseSchema.Form.SEARCH) {
                members.put(
                        "next",
                        Map.of("type", "string", "description", "The cursor of the next page; none on the last"));
            }
            if (response.form() == ResponseSchema.Form.SEARCH) {
                members.put(
                        "paused",
                        Map.of(
                                "type",
                                "boolean",
                                "description",
                                "True if the search has stopped before the end. Continue it with next."));
                members.put(
                        "unexamined",
                        Map.of(
                                "type",
                                "integer",
                                "format",
                                "int64",
                                "description",
                                "About how many messages a paused search has yet to examine."));
                members.put(
                        "undecoded",
                        Map.of(
                                "type",
                                "integer",
                                "format",
                                "int32",
                                "description",
                                "How many records a search by field has skipped, because they cannot be decoded."));
            }
            schema = Map.of("type", "object", "properties", members, "required", List.of("items"));
        }
        return Map.of("description", "Done", "content", Map.of(JSON, Map.of("schema", schema)));
    }

    private static Map<String, Object> reference(String name) {
        return Map.of("$ref", "#/components/schemas/" + name);
    }

    private Map<String, Object> schema(Type type) {
        if (type instanceof WildcardType wildcard) {
            return schema(wildcard.getUpperBounds()[0]);
        }
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return Collection.class.isAssignableFrom((Class<?>) generic.getRawType())
                    ? Map.of("type", "array", "items", schema(arguments[0]))
                    : Map.of("type", "object", "additionalProperties", schema(arguments[arguments.length - 1]));
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            Class<?> existing =
                    schemaTypes.putIfAbsent(name(plain), plain); // register first, since the type may be recursive
            if (existing == null) {
                schemas.put(name(plain), object(plain));
            } else if (existing != plain) {
                throw new IllegalStateException("two schemas have one name: " + existing + " and " + plain);
            }
            return reference(name(plain));
        }
        if (plain.isEnum()) {
            return Map.of(
                    "type",
                    "string",
                    "enum",
                    Arrays.stream(plain.getEnumConstants())
                            .map(constant -> Parameter.apiName((Enum<?>) constant))
                            .toList());
        }
        if (plain == Instant.class) {
            return Map.of("type", "string", "format", "date-time");
        }
        return switch (plain.getSimpleName()) {
            case "int", "Integer" -> Map.of("type", "integer", "format", "int32");
            case "long", "Long" -> Map.of("type", "integer", "format", "int64");
            case "double", "Double" -> Map.of("type", "number", "format", "double");
            case "boolean", "Boolean" -> Map.of("type", "boolean");
            case "String" -> Map.of("type", "string");
            default -> Map.of();
        };
    }

    private Map<String, Object> object(Class<?> type) {
        Map<String, Object> members = new LinkedHashMap<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Map<String, Object> member = new TreeMap<>(schema(component.getGenericType()));
            String description = descriptions.ofProperty(name(type), component.getName());
            if (description != null) {
                member.put("description", description);
            }
            members.put(component.getName(), member);
        }
        return Map.of("type", "object", "properties", members);
    }

    private static String name(Class<?> type) {
        return SCHEMA_NAMES.getOrDefault(type, type.getSimpleName());
    }
}
