package io.ternmq.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.admin.definition.DefinitionValues;
import io.ternmq.client.json.JsonText;
import io.ternmq.runtime.definition.YamlTrees;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class YamlTextTest {
    private static final List<String> PIECES = List.of(
            "no",
            "010",
            "1:30",
            "1e3",
            "null",
            "~",
            " ",
            "\n",
            "\r",
            "\t",
            "#",
            ": ",
            "- ",
            "'",
            "\"",
            "\\",
            "*",
            "&",
            "!",
            "<<",
            "{",
            "${env:X}",
            "---",
            "文本",
            "😀",
            "\u0085",
            "\u2028",
            "\u007F",
            "\uFEFF",
            "\0",
            "2026-01-31");

    @Test
    void anyTextsSurviveTheWayToYamlAndBack() {
        for (int seed = 0; seed < 1_000; seed++) {
            var random = new Random(seed);
            Object tree = Map.of("list", List.of(text(random), Map.of("k" + text(random), text(random))));
            String json = JsonText.line(tree);

            assertThat(DefinitionValues.json(
                            new YamlTrees().parse(YamlText.fromJson(json)).getFirst()))
                    .as("seed %d", seed)
                    .isEqualTo(DefinitionValues.json(tree));
        }
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(4), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining());
    }
}
