package io.ternmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import io.ternmq.protocol.codec.RecordCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** Pins the names that nodes and admin clients exchange, so that a rename cannot break a rolling upgrade. */
final class WireNameRules {
    private static final Path RELEASED = Path.of("src/test/resources/released/wire.txt");
    private static final Path UNRELEASED = Path.of("src/test/resources/wire-unreleased.txt");
    private static final Path PROPOSED = Path.of("target/wire-unreleased.txt");

    /** The classes for whose types {@link WireSchema} searches. */
    private static final Set<String> CODEC_USERS = Set.of(
            "AdminRequest",
            "ClientAdminCall",
            "PeerInspection",
            "RemoteAdmin",
            "ServerHealth",
            "RpcFrame",
            "RpcLink",
            "RpcSession",
            "BackupSummaryText",
            "StateValue");

    private WireNameRules() {}

    @ArchTest
    static void everyReleasedNameIsUnchanged(JavaClasses classes) throws IOException {
        NavigableSet<String> missing = new TreeSet<>(Files.readAllLines(RELEASED));
        missing.removeAll(WireSchema.of(classes));

        assertThat(missing)
                .withFailMessage(
                        "Released nodes and clients use these names and types:%n%s%nAfter a rename, add "
                                + "@WireName(\"the old name\") to the renamed type, component, constant or method. Undo "
                                + "any other change, and the rename of a 'string'. Do not edit %s. See docs/internals/wire.md.",
                        String.join("\n", missing), RELEASED)
                .isEmpty();
    }

    @ArchTest
    static void everyNewNameIsDeclared(JavaClasses classes) throws IOException {
        NavigableSet<String> added = new TreeSet<>(WireSchema.of(classes));
        Files.readAllLines(RELEASED).forEach(added::remove);
        Files.write(PROPOSED, added);

        assertThat(List.copyOf(added))
                .as(
                        "names added since the last release. Check that older nodes can do without them "
                                + "(docs/internals/wire.md), then copy %s to %s",
                        PROPOSED.toAbsolutePath(), UNRELEASED.toAbsolutePath())
                .containsExactlyElementsOf(Files.readAllLines(UNRELEASED));
    }

    @ArchTest
    static void everyUserOfTheCodecIsCovered(JavaClasses classes) {
        assertThat(classes.get(RecordCodec.class).getAccessesToSelf().stream()
                        .map(access -> access.getOriginOwner().getName())
                        .filter(name -> !name.startsWith(RecordCodec.class.getPackageName()))
                        .map(name -> name.replaceAll(".*\\.|\\$.*", ""))
                        .distinct())
                .as("users of RecordCodec. Add the types that a new one encodes to WireSchema.ROOTS, and its name here")
                .containsExactlyInAnyOrderElementsOf(CODEC_USERS);
    }
}
