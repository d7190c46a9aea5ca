package io.ternmq.cli.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageBodiesTest {

    private static final int BYTES_MAX = 8;

    @Test
    void makesABodyOfEachLineThatIsNotEmpty() throws IOException {
        assertThat(lines("a\r\n\n\r\nb\n\nc")).containsExactly("a", "b", "c");
    }

    @Test
    void keepsBytesThatAreNoTextAndReturnsWithinALine() throws IOException {
        assertThat(lines("caf\u00e9\n10%\r20%\nend\r")).containsExactly("caf\u00e9", "10%\r20%", "end\r");
    }

    @Test
    void dropsOnlyTheLeadingByteOrderMarkOfUtf8() throws IOException {
        String mark = "\u00ef\u00bb\u00bf";

        assertThat(lines(mark + "a\r\n" + mark + "b")).containsExactly("a", mark + "b");
        assertThat(lines(mark + "\na")).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
    void rejectsUtf16BeforeAnyMessageIsSent(Charset charset) {
        byte[] input = "a long first line\r\nb\r\n".getBytes(charset);

        assertThatThrownBy(() -> MessageBodies.lines(new ByteArrayInputStream(input), 100)
                        .next())
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith("input: UTF-16 (expected: UTF-8");
    }

    @Test
    void namesALineThatIsTooLong() {
        assertThatThrownBy(() -> lines("a\n12345678\n123456789\n"))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessage("line 3: too long for a message (expected: at most 8 bytes)");
    }

    @Test
    void aLineMayBeSplitAnywhereBetweenReads() throws IOException {
        var input = new ByteArrayInputStream("12345678\r\n\nb\nc".getBytes(ISO_8859_1)) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, 1);
            }
        };
        MessageBodies bodies = MessageBodies.lines(input, BYTES_MAX);

        assertThat(bodies.next()).asString(ISO_8859_1).isEqualTo("12345678");
        assertThat(bodies.next()).asString(ISO_8859_1).isEqualTo("b");
        assertThat(bodies.lineNumber()).isEqualTo(3);
        assertThat(bodies.next()).asString(ISO_8859_1).isEqualTo("c");
        assertThat(bodies.next()).isNull();
    }

    private static List<String> lines(String input) throws IOException {
        List<String> lines = new ArrayList<>();
        try (MessageBodies bodies =
                MessageBodies.lines(new ByteArrayInputStream(input.getBytes(ISO_8859_1)), BYTES_MAX)) {
            for (byte[] body = bodies.next(); body != null; body = bodies.next()) {
                lines.add(new String(body, ISO_8859_1));
            }
        }
        return lines;
    }
}
