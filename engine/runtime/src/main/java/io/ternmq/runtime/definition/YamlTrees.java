package io.ternmq.runtime.definition;

import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.definition.Literal;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Parses YAML into the trees that {@link Literal} describes. Every scalar stays as it was typed, so that {@code no},
 * {@code 010} and {@code 1:30} do not turn into something else. It works on the parser's events, because the library's
 * own trees have no limit of their size, and never finish a mapping that merges itself. The limits hold for all texts of
 * one instance together. Not thread-safe.
 */
public final class YamlTrees {

    /** What JSON may hold as it is, but YAML rejects or takes for a line break. */
    public static final Pattern NOT_PRINTABLE = Pattern.compile("[\\x7F-\\x9F\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF]");

    private static final int DEPTH_MAX = 50;

    /** The parser's time grows with the square of a value's length. */
    private static final int VALUE_CHARS_MAX = 512 * 1024;

    private static final Pattern JSON_LITERAL =
            Pattern.compile("true|false|-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][+-]?\\d++)?");
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    /** A mapping in YAML's flow style begins with a brace too, but not with a quoted key. */
    private static final Pattern JSON_START = Pattern.compile("\\s*+\\{\\s*+[\"}]");

    private final Map<String, Anchored> anchors = new HashMap<>();
    private long values;
    private long chars;
    private int charsSinceEvent;
    private int deepest;

    /** A value with an anchor, and what each alias of it adds to the totals. */
    private record Anchored(@Nullable Object tree, long values, long chars, int height) {}

    /** Returns JSON in which YAML finds the same values. */
    public static String printable(String json) {
        return NOT_PRINTABLE
                .matcher(json.replace('\t', ' '))
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }

    /**
     * Returns the documents that are not empty.
     *
     * @throws IllegalArgumentException with the line, if the text is malformed or beyond a limit
     */
    public List<Object> parse(String text) {
        var options = new LoaderOptions();
        options.setCodePointLimit(DefinitionSource.CHARS_MAX);
        List<Object> documents = new ArrayList<>();
        anchors.clear();
        try {
            Parser parser = new ParserImpl(
                    new StreamReader(metered(JSON_START.matcher(text).lookingAt() ? printable(text) : text)), options);
            for (Event event = next(parser); !event.is(Event.ID.StreamEnd); event = next(parser)) {
                Object document = event instanceof NodeEvent node ? value(parser, node, 0) : null;
                if (document != null) {
                    documents.add(document);
                }
            }
            return documents;
        } catch (MarkedYAMLException invalid) {
            boolean isReference = String.valueOf(invalid.getProblem()).endsWith("got {") && text.contains("${");
            throw invalid(
                    invalid.getProblemMark(),
                    invalid.getProblem(),
                    isReference ? "quotes around a reference within { } or [ ]" : "YAML, indented by spaces, or JSON");
        } catch (YAMLException invalid) {
            throw new IllegalArgumentException(
                    "no YAML: "
                            + String.valueOf(invalid.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    invalid);
        }
    }

    private StringReader metered(String text) {
        return new StringReader(text) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                charsSinceEvent += length;
                if (charsSinceEvent > VALUE_CHARS_MAX) {
                    throw invalid(
                            null, "a value or comment that is too long", "at most " + VALUE_CHARS_MAX + " characters");
                }
                return super.read(buffer, offset, length);
            }
        };
    }

    private Event next(Parser parser) {
        charsSinceEvent = 0;
        return parser.getEvent();
    }

    private @Nullable Object value(Parser parser, NodeEvent start, int depth) {
        if (start instanceof AliasEvent) {
            Anchored anchored = anchors.get(start.getAnchor());
            if (anchored == null) {
                throw invalid(
                        start.getStartMark(),
                        "*" + start.getAnchor(),
                        "an anchor that comes before it, and does not contain it");
            }
            count(start, anchored.values, anchored.chars, depth + anchored.height);
            return anchored.tree;
        }
        long valuesBefore = values;
        long charsBefore = chars;
        int deepestBefore = deepest;
        deepest = depth;
        anchors.remove(start.getAnchor());
        count(start, 1, start instanceof ScalarEvent scalar ? scalar.getValue().length() : 0, depth);
        Object tree = switch (start) {
            case ScalarEvent scalar -> scalar(scalar);
            case SequenceStartEvent _ -> list(parser, depth + 1);
            default -> map(parser, depth + 1);
        };
        if (start.getAnchor() != null) {
            anchors.put(
                    start.getAnchor(), new Anchored(tree, values - valuesBefore, chars - charsBefore, deepest - depth));
        }
        deepest = Math.max(deepest, deepestBefore);
        return tree;
    }

    private void count(Event at, long addedValues, long addedChars, int depth) {
        values += addedValues;
        chars += addedChars;
        deepest = Math.max(deepest, depth);
        if (depth > DEPTH_MAX) {
            throw invalid(at.getStartMark(), "too deep", "at most " + DEPTH_MAX + " levels");
        } else if (values > DefinitionSource.VALUES_MAX || chars > DefinitionSource.CHARS_MAX) {
            throw invalid(
                    at.getStartMark(),
                    "too large",
                    "at most " + DefinitionSource.VALUES_MAX + " keys and values with " + DefinitionSource.CHARS_MAX
                            + " characters in one run, counting each use of an alias");
        }
    }

    private static @Nullable Object scalar(ScalarEvent scalar) {
        String text = scalar.getValue();
        String tag = scalar.getTag();
        if (tag != null && !tag.startsWith(Tag.PREFIX)) {
            throw invalid(scalar.getStartMark(), "a value that begins with !", "quotes around it");
        } else if (!scalar.isPlain() || Tag.STR.getValue().equals(tag)) {
            return text;
        } else if (NULLS.contains(text)) {
            return null;
        }
        return JSON_LITERAL.matcher(text).matches() ? new Literal(text) : text;
    }

    private List<@Nullable Object> list(Parser parser, int depth) {
        List<@Nullable Object> items = new ArrayList<>();
        while (next(parser) instanceof NodeEvent item) {
            if (items.size() == DefinitionSource.ENTRIES_MAX) {
                throw invalid(
                        item.getStartMark(),
                        "a list that is too long",
                        "at most " + DefinitionSource.ENTRIES_MAX + " items");
            }
            items.add(value(parser, item, depth));
        }
        return items;
    }

    private Map<Object, @Nullable Object> map(Parser parser, int depth) {
        Map<Object, @Nullable Object> fields = new LinkedHashMap<>();
        List<Map<?, ?>> merged = new ArrayList<>();
        while (next(parser) instanceof NodeEvent start) {
            if (!(start instanceof ScalarEvent key)) {
                throw invalid(start.getStartMark(), "a nested key", "a name");
            } else if (fields.containsKey(key.getValue())) {
                throw invalid(start.getStartMark(), "a repeated key '" + key.getValue() + "'", "each name once");
            }
            count(key, 1, key.getValue().length(), depth);
            Object value = value(parser, (NodeEvent) next(parser), depth);
            if (key.isPlain() && key.getValue().equals("<<")) {
                merged.addAll(mappings(key, value));
            } else {
                fields.put(key.getValue(), value);
            }
        }
        for (Map<?, ?> defaults : merged) {
            defaults.forEach((key, value) -> {
                if (!fields.containsKey(key)) {
                    fields.put(key, value);
                }
            });
        }
        return fields;
    }

    private static List<Map<?, ?>> mappings(Event at, @Nullable Object merged) {
        List<Map<?, ?>> all = new ArrayList<>();
        for (Object each : merged instanceof List<?> several ? several : Collections.singletonList(merged)) {
            if (!(each instanceof Map<?, ?> mapping)) {
                throw invalid(at.getStartMark(), "<< with a value that has no keys", "an alias of keys with values");
            }
            all.add(mapping);
        }
        return all;
    }

    private static IllegalArgumentException invalid(@Nullable Mark where, String problem, String expected) {
        return new IllegalArgumentException((where == null ? "" : "line " + (where.getLine() + 1) + ": ") + problem
                + " (expected: " + expected + ")");
    }
}
