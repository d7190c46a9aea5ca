package io.ternmq.runtime.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.definition.DefinitionValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionFilesTest {

    private static final Map<String, String> VARIABLES = Map.of("STAGE", "prod", "COUNT", "12", "EMPTY", "");

    @TempDir
    private Path folder;

    private String read(String... texts) {
        var source = new DefinitionSource();
        var files = new DefinitionFiles(source);
        Stream.of(texts).forEach(text -> files.parse("file", text, folder, VARIABLES::get));
        return json(source);
    }

    private static String json(DefinitionSource source) {
        return DefinitionValues.json(DefinitionValues.exported(source.document(EnumSet.allOf(Kind.class))))
                .replace('"', '\'');
    }

    @Test
    void aLaterDocumentOverridesFieldsAndSingleAttributes() {
        assertThat(read("""
                x-defaults: &defaults {partitions: 2, attributes: {retention.time: 7d, retention.size: 1g}}
                topics:
                  - {<<: *defaults, name: orders, x-why: sales}
                schedules: [{name: tick, cron: 0 3 * * *, form: unix, body: {a: 1}}]
                ---
                topics: [{name: carts}]
                """, """
                topics: [{name: orders, totalPartitions: 6, attributes: {retention.time: 90d}}]
                schedules: [{name: tick, every: 1h, body: {b: 2}}]
                """))
                .contains(
                        "[{'name':'orders','totalPartitions':6,'attributes':{'retention.size':'1g','retention.time':'90d'}},"
                                + "{'name':'carts'}]",
                        "[{'name':'tick','every':'1h','body':{'b':2}}]");
    }

    @Test
    void aDirectoryIsReadInTheOrderOfItsNames() throws IOException {
        Files.writeString(folder.resolve("2.json"), "{\n\t\"topics\": [{\"name\": \"a\", \"partitions\": 2}]}");
        Files.writeString(folder.resolve("1.yaml"), "topics: [{name: a, partitions: 1}]");
        Files.writeString(folder.resolve("README.md"), "no: [yaml");
        var source = new DefinitionSource();

        new DefinitionFiles(source).read(folder, VARIABLES::get);

        assertThat(json(source)).contains("[{'name':'a','partitions':2}]");
    }

    @Test
    void referencesAreResolvedInEveryFieldUnlessALaterFileOverridesThem() throws IOException {
        Files.writeString(folder.resolve("tag"), "paid\r\n");
        assertThat(read("""
                owner: shop-${env:STAGE}
                topics:
                  - name: ${env:STAGE}.orders
                    partitions: ${env:COUNT}
                    type: ${env:UNSET}
                    writable: ${env:EMPTY:-false}
                schedules:
                  - name: tick
                    tag: ${file:tag}
                    key: ${file:none:-all}
                    body: {stage: '${env:STAGE}', template: '${name} $${env:STAGE}'}
                """, "topics: [{name: prod.orders, type: fifo}]"))
                .contains(
                        "'owner':'shop-prod'",
                        "{'name':'prod.orders','partitions':12,'type':'fifo','writable':false}",
                        "'body':{'stage':'prod','template':'${name} ${env:STAGE}'},'key':'all','tag':'paid'");
    }

    @Test
    void anExportIsReadAsItWasWritten() {
        String exported =
                read("groups: [{name: '$${x}'}]\nschedules: [{name: a, body: '$${env:HOME} $$${file:x} ${y}'}]");
        assertThat(read(exported.replace('\'', '"'))).isEqualTo(exported);
    }

    @Test
    void scalarsStayAsTypedAndAKeyWithNothingBelowItIsAnEmptyList() {
        String emojis = "a" + "\uD83D\uDE00".repeat(2_000);
        assertThat(read("""
                groups:
                  - name: no
                    topics:
                schedules:
                  - {name: 010, tag: %s, body: {price: 1.10, zip: '007', paid: true, country: NO}}
                users:
                """.formatted(emojis)))
                .contains(
                        "{'name':'no','topics':[]}",
                        "{'name':'010','body':{'price':1.10,'zip':'007','paid':true,'country':'NO'},'tag':'" + emojis,
                        "'users':[]");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a: 1/a: 2                                               | line 2: a repeated
            x-a: &a [*a]                                            | *a (expected: an anchor
            groups:/- &a/  <<: *a                                   | line 3: *a
            a: !secret                                              | begins with !
            `# nothing`                                             | only comments
            a: [1/b: 2                                              | line 2
            owner: a/---/owner: b                                   | owner: b (expected: a
            takeOver: [a]                                           | owner: missing
            topic: []                                               | topic: unknown
            topics: [{name: a.b}, {name: a%2Eb}]                    | a.b twice
            topics: [{name: a, partition: 1}]                       | topics.a.partition: unknown
            topics: [{name: a, partitions: many}]                   | a whole number
            topics: [{name: ${env:STAGE}}]                          | quotes around a reference
            topics: [{name: '${env:UNSET}'}]                        | ${env:UNSET} is not set
            groups: [{name: '${STAGE}-billing'}]                    | ${env:NAME} or ${file:PATH}
            users: [{name: a, secret: typed-into-git}]              | users.a.secret: not shown
            users: [{name: a, secret: '${env:UNSET:-well-known}'}]  | without a default
            """)
    void whatCouldBeMisreadIsRejected(String lines, String error) {
        assertThatThrownBy(() -> read(lines.replace('/', '\n')))
                .isInstanceOf(AdminException.class)
                .hasMessageContaining(error);
    }

    @Test
    void aSmallTextCannotBecomeALargeOne() {
        String doubling = IntStream.range(1, 40)
                .mapToObj(i -> "x-%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1))
                .collect(Collectors.joining("", "x-0: &a0 a\n", ""));
        Map.of(
                        doubling,
                        "too large",
                        "topics: [" + "a,".repeat(100_000) + "]",
                        "a list that is too long",
                        "topics: " + "[".repeat(100_000),
                        "too deep",
                        "owner: " + "a".repeat(1 << 20),
                        "too long")
                .forEach((text, error) -> assertThatThrownBy(() -> read(text)).hasMessageContaining(error));
    }
}
