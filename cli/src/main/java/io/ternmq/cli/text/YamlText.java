package io.ternmq.cli.text;

import io.ternmq.runtime.definition.YamlTrees;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;

/** Writes JSON as YAML, which people edit. */
public final class YamlText {
    private static final int JSON_CHARS_MAX = 64 * 1024 * 1024;

    private YamlText() {}

    /** Converts JSON whose numbers are whole and that is indented by spaces. */
    public static String fromJson(String json) {
        var style = new DumperOptions();
        style.setDefaultFlowStyle(DumperOptions.FlowStyle.BLOCK);
        style.setIndicatorIndent(2);
        style.setIndentWithIndicator(true);
        style.setSplitLines(false);
        style.setNonPrintableStyle(DumperOptions.NonPrintableStyle.ESCAPE);
        var options = new LoaderOptions();
        options.setCodePointLimit(JSON_CHARS_MAX);
        return new Yaml(new Quoting(style), style).dump(new Yaml(options).load(YamlTrees.printable(json)));
    }

    /** In any other style, YAML's further line breaks would be read back as {@code \n}. */
    private static final class Quoting extends Representer {
        Quoting(DumperOptions options) {
            super(options);
            setDefaultFlowStyle(options.getDefaultFlowStyle());
        }

        @Override
        protected Node representScalar(Tag tag, String value, DumperOptions.@Nullable ScalarStyle style) {
            boolean needsEscapes = YamlTrees.NOT_PRINTABLE.matcher(value).find();
            return super.representScalar(tag, value, needsEscapes ? DumperOptions.ScalarStyle.DOUBLE_QUOTED : style);
        }
    }
}
