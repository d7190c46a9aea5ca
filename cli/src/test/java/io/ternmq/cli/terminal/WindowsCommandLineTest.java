package io.ternmq.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;

class WindowsCommandLineTest {
    @Test
    void splitsLikeTheCRuntime() {
        assertThat(WindowsCommandLine.split(" \"a b c\"  d\te ")).containsExactly("a b c", "d", "e");
        assertThat(WindowsCommandLine.split("a\\\\\\b d\"e f\"g h")).containsExactly("a\\\\\\b", "de fg", "h");
        assertThat(WindowsCommandLine.split("a\\\\\\\"b c")).containsExactly("a\\\"b", "c");
        assertThat(WindowsCommandLine.split("a\\\\\\\\\"b c\" d")).containsExactly("a\\\\b c", "d");
        assertThat(WindowsCommandLine.split("a\"b\"\" c d")).containsExactly("ab\" c d");
        assertThat(WindowsCommandLine.split("--body \"\" * 订单")).containsExactly("--body", "", "*", "订单");
        assertThat(WindowsCommandLine.split(" ")).isEmpty();
    }

    @Property(tries = 300, seed = "35")
    void returnsTheWordsThatWereQuoted(
            @ForAll @Size(max = 4) List<@StringLength(max = 8) @Chars({'a', ' ', '\t', '"', '\\', '订'}) String> words) {
        String line = words.stream()
                .map(word -> '"' + word.replaceAll("(\\\\*)\"", "$1$1\\\\\"").replaceFirst("(\\\\+)$", "$1$1") + '"')
                .collect(Collectors.joining(" "));
        assertThat(WindowsCommandLine.split(line)).isEqualTo(words);
    }
}
