package io.ternmq.cli.dlq;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.MessageView;
import io.ternmq.cli.message.BodyOptions;
import io.ternmq.cli.message.ExportReader;
import io.ternmq.cli.message.ExportedMessage;
import io.ternmq.client.json.JsonObject;
import io.ternmq.protocol.message.PropertyNames;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the dead letters of an export, and what the operator has changed in them. Not thread-safe. */
final class EditedExport {
    private static final int PAGE_SIZE = 100;

    private final List<DeadLetterShard> shards;
    private final ResolveRun run;

    /** The page that each shard has returned last, because an export is in the order of offsets or in the opposite one. */
    private final Map<DeadLetterShard, List<DeadLetter>> pages = new HashMap<>();

    EditedExport(List<DeadLetterShard> shards, ResolveRun run) {
        this.shards = shards;
        this.run = run;
    }

    void resolveAll(ExportReader export) throws IOException {
        try {
            for (byte[] line = export.next(); line != null; line = export.next()) {
                resolve(line, export.lineNumber());
            }
        } catch (InvalidRequestException malformed) {
            run.flush();
            throw run.interrupted(malformed);
        }
    }

    private void resolve(byte[] line, long lineNumber) {
        JsonObject fields = ExportedMessage.fields(line)
                .orElseThrow(() -> new InvalidRequestException(
                        "line " + lineNumber + ": no dead letter (expected: a line of 'tern dlq export')"));
        long offset = fields.number("offset", -1);
        String id = fields.text("id", "");
        String offsetId = fields.text("offsetId", "");
        Optional<DeadLetterShard.Located> found = cached(offsetId).or(() -> read(offset, offsetId));
        if (found.isEmpty()) {
            run.fail(offset, id, "the group has no such dead letter");
            return;
        }
        MessageAdmin.Edit edit;
        try {
            edit = changes(found.get().letter().message(), fields, ExportedMessage.read(line));
        } catch (IllegalArgumentException invalid) {
            run.fail(offset, id, "line " + lineNumber + ": " + invalid.getMessage());
            return;
        }
        run.add(found.get(), edit, true);
    }

    private Optional<DeadLetterShard.Located> cached(String offsetId) {
        return pages.entrySet().stream()
                .flatMap(page -> page.getValue().stream()
                        .filter(letter -> letter.message().offsetId().equals(offsetId))
                        .map(letter -> new DeadLetterShard.Located(page.getKey(), letter)))
                .findFirst();
    }

    /** A page of large messages ends early, so the second attempt begins at the offset itself. */
    private Optional<DeadLetterShard.Located> read(long offset, String offsetId) {
        for (long from : new long[] {offset - offset % PAGE_SIZE, offset}) {
            for (DeadLetterShard shard : shards) {
                if (offset >= shard.firstOffset() && offset < shard.endOffset()) {
                    pages.put(
                            shard,
                            shard.admin()
                                    .read(shard.group(), from, false, PAGE_SIZE, Integer.MAX_VALUE)
                                    .items());
                    Optional<DeadLetterShard.Located> found = cached(offsetId);
                    if (found.isPresent()) {
                        return found;
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static MessageAdmin.Edit changes(MessageView stored, JsonObject fields, ExportedMessage edited) {
        ExportedMessage before = ExportedMessage.of(stored);
        requireNoLostEdit(fields, before, edited, PropertyNames.KEYS, "keyList", "keys", "key");
        requireNoLostEdit(fields, before, edited, PropertyNames.TAGS, "tag");
        Map<String, String> changes = new TreeMap<>(edited.properties());
        before.properties().forEach((name, value) -> {
            changes.putIfAbsent(name, "");
            changes.remove(name, value);
        });
        if (changes.containsKey(PropertyNames.UNIQUE_KEY)) {
            throw new IllegalArgumentException(
                    "id: '" + changes.get(PropertyNames.UNIQUE_KEY) + "' (expected: its own, " + stored.id() + ")");
        }
        if (edited.body().length > BodyOptions.SIZE_MAX) {
            throw new IllegalArgumentException(
                    "body: " + edited.body().length + " bytes (expected: at most " + BodyOptions.SIZE_MAX + ")");
        }
        return new MessageAdmin.Edit(
                null,
                Arrays.equals(edited.body(), stored.body()) ? null : edited.body(),
                changes.isEmpty() ? null : changes);
    }

    /** A line has the keys and the tag in several fields, of which only one is read. */
    private static void requireNoLostEdit(
            JsonObject fields, ExportedMessage before, ExportedMessage edited, String property, String... names) {
        JsonObject properties = fields.object("properties");
        Map<String, String> given = new TreeMap<>();
        if (properties.names().contains(property)) {
            given.put("properties." + property, properties.text(property, ""));
        }
        for (String name : names) {
            Object value = fields.toMap().get(name);
            if (value != null) {
                given.put(name, value instanceof String text ? text : MessageKeys.join(fields.texts(name)));
            }
        }

        List<String> known = Stream.of(before, edited)
                .map(message -> MessageKeys.unescape(message.properties().getOrDefault(property, "")))
                .toList();
        given.forEach((name, value) -> {
            if (!known.contains(value) && !known.contains(MessageKeys.unescape(value))) {
                throw new IllegalArgumentException(name + ": '" + value + "' (expected: the same in each of "
                        + String.join(", ", given.keySet()) + ")");
            }
        });
    }
}
