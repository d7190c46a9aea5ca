package io.ternmq.cli.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.InvalidRequestException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonInputTest {
    private static final String RECORD = "{\"topic\":\"t\",\"offsetId\":\"7\",\"keys\":[\"k\"],\"body\":\"订单😀\\n\"}";

    private final List<String> read = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(strings = {"@\n@", "[@,@]", "[@]\n[@]\n", "\uFEFF[\r\n@,\r\n\r\n@\r\n]\r\n", "@ @"})
    void anExportIsReadWithAnyIndentation(String layout) throws IOException {
        var random = new Random(1);
        for (int i = 0; i < 100; i++) {
            var input = new StringBuilder();
            for (char next : layout.replace("@", RECORD).toCharArray()) {
                input.append(next).append("[{,:".indexOf(next) >= 0 && random.nextInt(100) < i ? "\n  " : "");
            }
            assertThat(read(input.toString())).as("%s", input).containsExactly("export " + RECORD, "export " + RECORD);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"one\ntwo\nthree", "[INFO] started\n[", "{\"a\":1}\n{", "[{\"a\":1}]\n[1]", "{a=1}"})
    void otherLinesAreBodies(String input) throws IOException {
        assertThat(read(input)).isEqualTo(input.lines().toList());
    }

    @Test
    void aFirstRecordWithoutABodyStartsAnExport() throws IOException {
        String first = "{\"topic\":\"t\",\"offsetId\":\"6\"}";

        assertThat(read(first + "\n" + RECORD)).containsExactly("export " + first, "export " + RECORD);
    }

    @Test
    void aTruncatedRecordIsRejectedWithItsLine() {
        for (int length = 1; length < RECORD.length(); length++) {
            String cut = RECORD.substring(0, length);
            assertRejected("\n" + cut + "\n" + RECORD, "line 2: ", 0);
            assertRejected("[\n" + RECORD + ",\n" + cut, "line 3: the message breaks off at the end of line 3", 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nu", "tru", "-", "1.", "12", "\"\\u00"})
    void aCutWithinAnyValueIsExplained(String value) {
        assertRejected(RECORD + "\n{\n\"body\": " + value, "line 2: the message breaks off at the end of line 3", 1);
    }

    @Test
    void aFirstRecordWithoutItsStartIsRejected() {
        assertRejected(RECORD.substring(3) + "\n" + RECORD, "line 1: no message", 0);
    }

    @Test
    void anArrayWithoutItsEndIsRejected() {
        assertRejected("[\n" + RECORD, "line 2: the input ends before the ']'", 1);
    }

    private void assertRejected(String input, String start, int recordsBefore) {
        assertThatThrownBy(() -> read(input), "%s", input)
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith(start);
        assertThat(read).hasSize(recordsBefore);
    }

    private List<String> read(String input) throws IOException {
        read.clear();
        try (var source = new JsonInput(MessageBodies.lines(new ByteArrayInputStream(input.getBytes(UTF_8)), 1_000))) {
            for (byte[] next = source.next(); next != null; next = source.next()) {
                read.add((source.isExport() ? "export " : "") + new String(next, UTF_8));
            }
        }
        return read;
    }
}
