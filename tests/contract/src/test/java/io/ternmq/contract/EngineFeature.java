package io.ternmq.contract;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The differences between engines, as the table in {@code docs/clients/api.md} states them. */
public enum EngineFeature {
    SHARING("several instances share"),
    SHARED_PARTITIONS("several instances lease"),
    ALLOCATION("`allocate`"),
    JOINING("`joining`"),
    BACKUP("`backup`"),
    FEATURE_LEVEL("`featureLevel`"),

    WRITE_ONLY("a topic can be made"),
    READ_ONLY_IS_OUTAGE("a send to a read-only topic"),
    TOPIC_CREATION("subscribing"),
    RETRY_IN_TOPIC("a retried dead letter");

    private final String rowStart;

    EngineFeature(String rowStart) {
        this.rowStart = rowStart;
    }

    /** Fails if the table has a row without a constant. */
    static Set<EngineFeature> documentedFor(String scheme) {
        try (Stream<String> lines = Files.lines(Path.of("../../docs/clients/api.md"))) {
            List<List<String>> rows = lines.dropWhile(line -> !line.startsWith("| feature |"))
                    .takeWhile(line -> line.startsWith("|"))
                    .map(line -> List.of(line.split(" *\\| *", -1)))
                    .toList();
            int column = rows.get(0).indexOf('`' + scheme + '`');
            return rows.stream()
                    .skip(2)
                    .filter(row -> row.get(column).equals("yes"))
                    .map(row -> Stream.of(values())
                            .filter(feature -> row.get(1).startsWith(feature.rowStart))
                            .findAny()
                            .orElseThrow())
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
