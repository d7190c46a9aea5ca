package io.ternmq.cli.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.client.json.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
            String json =
                    JsonText.line(Map.of("list", List.of(text(random), Map.of("k" + text(random), text(random)))));

            assertThat(YamlText.toJson(YamlText.fromJson(json), "body"))
                    .as("seed %d", seed)
                    .isEqualTo(json);
        }
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(4), 0, PIECES.size())
                .mapToObj(PIECES::get)
                .collect(Collectors.joining());
    }

    @Test
    void scalarsStayAsTypedAndKeepTheirTypeOnlyInABody() {
        String yaml = """
                ---
                base: &base {name: no, count: 010}
                other:
                  <<: *base
                  body: {price: 1.10, zip: '007', paid: true, country: NO}
                ---
                """;

        assertThat(YamlText.toJson(yaml, "body"))
                .startsWith("{\"base\":{\"name\":\"no\",\"count\":\"010\"},\"other\":{")
                .contains("\"body\":{\"price\":1.10,\"zip\":\"007\",\"paid\":true,\"country\":\"NO\"}")
                .doesNotContain("<<");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a: 1/a: 2        | line 2: a repeated
            a: &a [*a]       | too deep
            a: !secret       | begins with !
            a: 1/---/b: 2    | documents: 2
            '# nothing'      | documents: 0
            a: [1/b: 2       | line 2
            """)
    void whatCouldBeMisreadIsRejected(String lines, String error) {
        assertThatThrownBy(() -> YamlText.toJson(lines.replace('/', '\n'), "body"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(error);
    }
}
