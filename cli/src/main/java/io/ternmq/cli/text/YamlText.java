package io.ternmq.cli.text;

import io.ternmq.client.json.JsonText;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Converts between YAML, as people write it, and JSON. */
public final class YamlText {
    /** Aliases can multiply a small text. */
    private static final int JSON_CHARS_MAX = 16 * 1024 * 1024;

    private static final int DEPTH_MAX = 50;
    private static final int ALIASES_MAX = 10_000;
    private static final Pattern JSON_LITERAL = Pattern.compile("true|false|-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    /** What JSON may hold as it is, but YAML rejects or takes for a line break. */
    private static final Pattern NOT_PRINTABLE = Pattern.compile("[\\x7F-\\x9F\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF]");

    private YamlText() {}

    /**
     * Converts a document. Every scalar becomes a string as it was typed, so that {@code no}, {@code 010} and
     * {@code 1:30} do not turn into something else; the reader knows which type it expects.
     *
     * @param typedKey below this key, plain numbers and booleans keep their type
     * @throws IllegalArgumentException with the line, unless the text is one document with unique keys
     */
    public static String toJson(String yaml, String typedKey) {
        List<Node> documents = new ArrayList<>();
        try {
            new Yaml(options()).composeAll(new StringReader(yaml)).forEach(documents::add);
        } catch (MarkedYAMLException invalid) {
            throw invalid(invalid.getProblemMark(), invalid.getProblem(), "YAML, indented by spaces");
        } catch (YAMLException invalid) {
            throw new IllegalArgumentException(
                    "no YAML: "
                            + String.valueOf(invalid.getMessage())
                                    .lines()
                                    .findFirst()
                                    .orElse(""),
                    invalid);
        }
        documents.removeIf(document -> document.getTag().equals(Tag.NULL));
        if (documents.size() != 1) {
            throw new IllegalArgumentException("documents: " + documents.size() + " (expected: one)");
        }
        var json = new StringBuilder();
        write(documents.get(0), typedKey, false, 0, json);
        return json.toString();
    }

    private static LoaderOptions options() {
        var options = new LoaderOptions();
        options.setMergeOnCompose(true);
        options.setMaxAliasesForCollections(ALIASES_MAX);
        options.setCodePointLimit(JSON_CHARS_MAX);
        return options;
    }

    private static void write(Node node, String typedKey, boolean isTyped, int depth, StringBuilder json) {
        if (depth > DEPTH_MAX || json.length() > JSON_CHARS_MAX) {
            throw invalid(node.getStartMark(), "too deep or too large", "fewer aliases, and none within itself");
        } else if (node instanceof ScalarNode scalar) {
            json.append(scalar(scalar, isTyped));
        } else if (node instanceof SequenceNode list) {
            json.append('[');
            String separator = "";
            for (Node item : list.getValue()) {
                write(item, typedKey, isTyped, depth + 1, json.append(separator));
                separator = ",";
            }
            json.append(']');
        } else {
            json.append('{');
            Set<String> keys = new HashSet<>();
            for (NodeTuple entry : ((MappingNode) node).getValue()) {
                if (!(entry.getKeyNode() instanceof ScalarNode key) || !keys.add(key.getValue())) {
                    throw invalid(entry.getKeyNode().getStartMark(), "a repeated or nested key", "each name once");
                }
                json.append(keys.size() == 1 ? "" : ",")
                        .append(JsonText.line(key.getValue()))
                        .append(':');
                write(entry.getValueNode(), typedKey, isTyped || key.getValue().equals(typedKey), depth + 1, json);
            }
            json.append('}');
        }
    }

    private static String scalar(ScalarNode scalar, boolean isTyped) {
        if (!scalar.getTag().startsWith(Tag.PREFIX)) {
            throw invalid(scalar.getStartMark(), "a value that begins with !", "quotes around it");
        } else if (scalar.getTag().equals(Tag.NULL)) {
            return "null";
        }
        boolean isLiteral = isTyped
                && scalar.isPlain()
                && JSON_LITERAL.matcher(scalar.getValue()).matches();
        return isLiteral ? scalar.getValue() : JsonText.line(scalar.getValue());
    }

    private static IllegalArgumentException invalid(@Nullable Mark where, String problem, String expected) {
        return new IllegalArgumentException((where == null ? "" : "line " + (where.getLine() + 1) + ": ") + problem
                + " (expected: " + expected + ")");
    }

    /** Converts JSON whose numbers are whole and that is indented by spaces. */
    public static String fromJson(String json) {
        var style = new DumperOptions();
        style.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        style.setIndicatorIndent(2);
        style.setIndentWithIndicator(true);
        style.setSplitLines(false);
        style.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        String printable = NOT_PRINTABLE
                .matcher(json)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
        return new Yaml(new Quoting(style), style).dump(new Yaml(options()).load(printable));
    }

    /** In any other style, YAML's further line breaks would be read back as {@code \n}. */
    private static final class Quoting extends Representer {
        Quoting(DumperOptions options) {
            super(options);
            setDefaultFlowStyle(options.getDefaultFlowStyle());
        }

        @Override
        protected Node representScalar(Tag tag, String value, DumperOptions.@Nullable ScalarStyle style) {
            boolean needsEscapes = NOT_PRINTABLE.matcher(value).find();
            return super.representScalar(tag, value, needsEscapes ? DumperOptions.ScalarStyle.DOUBLE_QUOTED : style);
        }
    }
}
