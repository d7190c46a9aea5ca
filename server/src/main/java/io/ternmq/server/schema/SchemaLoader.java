package io.ternmq.server.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.server.schema.RecordFormat.SchemaText;
import io.ternmq.server.schema.RegistryClient.RegistryException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Fetches and parses one schema with its references. Blocks. Not thread-safe. */
final class SchemaLoader {
    static final int TEXT_CHARS_MAX = 512 * 1024;
    static final int REFERENCES_MAX = 100;

    private static final int PROBLEM_CHARS_MAX = 300;

    private final RegistryClient registry;
    private final List<SchemaText> texts = new ArrayList<>();
    private final Set<String> referenced = new HashSet<>();
    private boolean isProtobuf;
    private int textChars;

    private SchemaLoader(RegistryClient registry) {
        this.registry = registry;
    }

    static RegisteredSchema load(RegistryClient registry, int id) throws RegistryException {
        Optional<JsonNode> schema = registry.get("/schemas/ids/" + id);
        if (schema.isEmpty()) {
            return RegisteredSchema.unusable(List.of(), "the registry has no schema " + id);
        }
        // Old records outlive their subject's version, which is then only marked as deleted.
        List<JsonNode> versions = new ArrayList<>();
        registry.get("/schemas/ids/" + id + "/versions?deleted=true").ifPresent(all -> all.forEach(versions::add));
        List<String> subjects =
                versions.stream().map(each -> each.path("subject").asText()).toList();
        var loader = new SchemaLoader(registry);
        try {
            RecordFormat format = loader.parse(id, schema.get(), versions);
            return RegisteredSchema.of(subjects, format, loader.textChars);
        } catch (IOException | RuntimeException | StackOverflowError invalid) { // the parsers are recursive
            String reason = invalid instanceof StackOverflowError ? "it is nested too deeply" : invalid.getMessage();
            return RegisteredSchema.unusable(subjects, "schema " + id + " cannot be used: " + brief(reason));
        }
    }

    /** Returns the beginning of a library's message, which may quote a whole schema or record. */
    static String brief(@Nullable String message) {
        String line = String.valueOf(message).lines().findFirst().orElse("");
        return line.length() > PROBLEM_CHARS_MAX ? line.substring(0, PROBLEM_CHARS_MAX) + "…" : line;
    }

    private RecordFormat parse(int id, JsonNode schema, List<JsonNode> versions) throws IOException, RegistryException {
        String type = schema.path("schemaType").asText("AVRO");
        isProtobuf = type.equals("PROTOBUF");
        return switch (type) {
            case "AVRO" -> {
                add("", schema);
                yield AvroFormat.parse(texts);
            }
            case "PROTOBUF" -> {
                // Karapace can serialize a schema with references only by its subject.
                add("", require(versions.isEmpty() ? "/schemas/ids/" + id : pathOf(versions.get(0))));
                yield ProtobufFormat.parse(texts);
            }
            case "JSON" -> JsonFormat.parse(schema.path("schema").asText());
            default -> throw new IOException("its type is " + type + " (expected: AVRO, PROTOBUF or JSON)");
        };
    }

    /** Adds a schema after those that it refers to. */
    private void add(String name, JsonNode schema) throws IOException, RegistryException {
        String text = schema.path("schema").asText();
        textChars += text.length();
        if (textChars > TEXT_CHARS_MAX) {
            throw new IOException("with its references, it has over " + TEXT_CHARS_MAX + " characters");
        }
        for (JsonNode reference : schema.path("references")) {
            String referenceName = reference.path("name").asText();
            // One Avro schema can define several of the names that another refers to.
            if (referenced.add(isProtobuf ? referenceName : pathOf(reference))) {
                if (referenced.size() > REFERENCES_MAX) {
                    throw new IOException("it has over " + REFERENCES_MAX + " references");
                }
                add(referenceName, require(pathOf(reference)));
            }
        }
        texts.add(new SchemaText(name, text));
    }

    private static String pathOf(JsonNode version) {
        String subject = URLEncoder.encode(version.path("subject").asText(), StandardCharsets.UTF_8);
        return "/subjects/" + subject.replace("+", "%20") + "/versions/"
                + version.path("version").asInt();
    }

    private JsonNode require(String path) throws IOException, RegistryException {
        return registry.get(path + "?deleted=true" + (isProtobuf ? "&format=serialized" : ""))
                .orElseThrow(() -> new IOException("the registry lacks " + path));
    }
}
