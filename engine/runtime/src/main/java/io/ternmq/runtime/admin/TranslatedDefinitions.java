package io.ternmq.runtime.admin;

import io.ternmq.Declaration;
import io.ternmq.DefinitionChanges;
import io.ternmq.Definitions;
import io.ternmq.Schedule;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.definition.ApplyOptions;
import io.ternmq.admin.definition.DefinitionDocument;
import io.ternmq.admin.definition.DefinitionPlan;
import io.ternmq.admin.definition.DefinitionReport;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.definition.GroupEntry;
import io.ternmq.admin.definition.ScheduleBody;
import io.ternmq.admin.definition.TopicEntry;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import io.ternmq.runtime.definition.DefinitionFiles;
import io.ternmq.runtime.message.Converters;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The Java API's operations on definitions. Thread-safe. */
record TranslatedDefinitions(AdminCalls calls, Converters converters) {

    DefinitionChanges plan(Definitions definitions) {
        DefinitionSource source = source(definitions);
        return changes(calls.read(admin ->
                plan(admin, source, ApplyOptions.of(definitions.prunes())).preview()));
    }

    DefinitionChanges apply(Definitions definitions, long messagesMax) {
        if (messagesMax < 0) {
            throw new IllegalArgumentException("messagesMax: " + messagesMax + " (expected: 0 or more)");
        }
        return apply(source(definitions), ApplyOptions.of(definitions.prunes()), messagesMax);
    }

    DefinitionChanges apply(DefinitionSource source, ApplyOptions options, long messagesMax) {
        return changes(calls.changeInSteps(admin -> plan(admin, source, options).apply(messagesMax, _ -> {})));
    }

    private static DefinitionPlan plan(ServerAdmin admin, DefinitionSource source, ApplyOptions options) {
        return new DefinitionPlan(admin, TopicAttributeRules.INSTANCE, source, options);
    }

    private static DefinitionChanges changes(DefinitionReport report) {
        return new DefinitionChanges(
                report.changes().stream()
                        .map(change -> change.action().name().toLowerCase(Locale.ROOT) + " " + change.describe())
                        .toList(),
                report.notes(),
                report.messages());
    }

    Declaration declare(String application, Definitions definitions) {
        if (definitions.prunes()) {
            throw new IllegalArgumentException(
                    "definitions: pruning (expected: none, since a start deletes no messages)");
        }
        DefinitionSource source = source(definitions);
        return translating(() -> {
                    String owner = Objects.requireNonNullElse(source.owner(), application);
                    source.add(head(owner, List.of()));
                    return new EngineDeclaration(this, source, owner);
                })
                .start();
    }

    /** Definitions in code have every list, so that the last entry of one can be pruned too. */
    private static DefinitionDocument head(@Nullable String owner, List<String> takeOver) {
        return new DefinitionDocument(null, owner, takeOver, List.of(), List.of(), List.of(), null, null, null, null);
    }

    private DefinitionSource source(Definitions definitions) {
        var source = new DefinitionSource();
        return translating(() -> {
            DefinitionFiles files = null;
            for (Definitions.Part part : definitions.parts()) {
                if (part instanceof Definitions.Part.File(Path path)) {
                    files = reader(files, source);
                    files.read(path, System::getenv);
                } else if (part instanceof Definitions.Part.Text text) {
                    files = reader(files, source);
                    files.parse(
                            text.name(),
                            text.content(),
                            Path.of(""),
                            name -> text.variables().apply(name).orElse(null));
                } else {
                    source.add(document(part));
                }
            }
            return source;
        });
    }

    private static DefinitionFiles reader(@Nullable DefinitionFiles known, DefinitionSource source) {
        try {
            return known == null ? new DefinitionFiles(source) : known;
        } catch (NoClassDefFoundError missing) {
            throw new UnsupportedException("definitions in a file need the dependency org.yaml:snakeyaml", missing);
        }
    }

    private DefinitionDocument document(Definitions.Part part) {
        if (part instanceof Definitions.Part.Owner(String name, List<String> takeOver)) {
            return head(name, takeOver);
        }
        return new DefinitionDocument(
                null,
                null,
                null,
                part instanceof Definitions.Part.Topic(String name, int total, Map<String, String> attributes)
                        ? List.of(new TopicEntry(name, null, total, null, null, null, null, null, attributes))
                        : null,
                part instanceof Definitions.Part.Group(String name, List<String> topics)
                        ? List.of(new GroupEntry(name, topics, null, null, null, null, null, null, null))
                        : null,
                part instanceof Definitions.Part.Recurring(Schedule schedule)
                        ? List.of(ScheduleBody.of(TranslatedSchedules.definition(schedule, converters)))
                        : null,
                null,
                null,
                null,
                null);
    }

    private static <T> T translating(Supplier<T> step) {
        try {
            return step.get();
        } catch (AdminException invalid) {
            throw AdminCalls.translate(invalid, false);
        }
    }
}
