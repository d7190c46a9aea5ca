package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ternmq.fixtures.ManualSection;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.compress.archivers.ar.ArArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchivesTest {
    private static final long BYTES_MAX = 80_000_000;

    /** SHA-256 by path, below the top directory. */
    private static Map<String, String> tarball;

    @BeforeAll
    static void readTarball() throws IOException {
        try (InputStream in = Files.newInputStream(Packages.file(".tar.gz"))) {
            tarball = readTar(in, "^[^/]+/");
        }
    }

    /** Also checks that no entry depends on when or by whom it was built. */
    private static Map<String, String> readTar(InputStream gzip, String prefixPattern) throws IOException {
        Instant buildTime = Instant.parse(Files.readString(Packages.ROOT.resolve("pom.xml"))
                .replaceFirst("(?s).*<project.build.outputTimestamp>(.*?)<.*", "$1"));
        Map<String, String> digests = new TreeMap<>();
        var tar = new TarArchiveInputStream(new GZIPInputStream(gzip, 1 << 16));
        for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
            assertThat(entry.getModTime().toInstant()).as(entry.getName()).isEqualTo(buildTime);
            assertThat(entry.getUserName()).as(entry.getName()).isEqualTo("root");
            boolean isExecutable = entry.isDirectory() || entry.getName().endsWith("/bin/tern");
            if (!entry.isSymbolicLink()) {
                assertThat(entry.getMode() & 0777).as(entry.getName()).isEqualTo(isExecutable ? 0755 : 0644);
            }
            if (!entry.isDirectory()) {
                digests.put(entry.getName().replaceFirst(prefixPattern, ""), DigestUtils.sha256Hex(tar));
            }
        }
        return digests;
    }

    @Test
    void theZipHasTheFilesOfTheTarball() throws IOException {
        Map<String, String> digests = new TreeMap<>();
        try (var zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(Packages.file(".zip"))))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    digests.put(entry.getName().replaceFirst("^[^/]+/", ""), DigestUtils.sha256Hex(zip));
                }
            }
        }
        assertThat(digests).isEqualTo(tarball).containsKeys("bin/tern", "bin/tern.cmd", "LICENSE", "ternmq.service");
        assertThat(Files.size(Packages.file(".zip"))).isLessThan(BYTES_MAX);
    }

    @Test
    void theTarballHasTheWholeManual() throws IOException {
        assertThat(tarball).containsKeys("README.md", "README.zh-CN.md", "docs/README.md");
        try (Stream<Path> files = Files.walk(Packages.ROOT.resolve("docs"))) {
            for (Path page : files.filter(file -> file.toString().matches(".*\\.(md|png|json)"))
                    .toList()) {
                assertThat(tarball)
                        .containsEntry(
                                Packages.ROOT.relativize(page).toString().replace('\\', '/'),
                                DigestUtils.sha256Hex(Files.readAllBytes(page)));
            }
        }
    }

    @Test
    void theDebHasTheFilesOfTheTarball() throws IOException {
        Map<String, String> expected = new TreeMap<>(tarball);
        expected.keySet().removeAll(List.of("bin/tern.cmd", "ternmq.service"));
        try (var deb = new ArArchiveInputStream(new BufferedInputStream(Files.newInputStream(Packages.file(".deb"))))) {
            for (String name : List.of("debian-binary", "control.tar.gz", "data.tar.gz")) {
                assertThat(deb.getNextEntry().getName()).isEqualTo(name);
            }
            assertThat(readTar(deb, "^\\./usr/share/ternmq/")).containsAllEntriesOf(expected);
        }
    }

    @Test
    void theSbomListsExactlyTheShippedJars() throws IOException {
        assumeFalse(
                "offline=true".equals(System.getProperty("maven.settings")),
                "Maven builds no SBOM while it is offline");
        Path file = Packages.file(".cdx.json");
        JsonNode sbom = new ObjectMapper().readTree(file.toFile());
        Map<String, String> listed = new HashMap<>();
        for (JsonNode component : sbom.get("components")) {
            for (JsonNode hash : component.get("hashes")) {
                if (hash.get("alg").asText().equals("SHA-256")) {
                    listed.put(
                            component.get("purl").asText(), hash.get("content").asText());
                }
            }
        }
        // These have no jar of their own, because ternmq-pki contains them.
        assertThat(listed.keySet().removeIf(purl -> purl.startsWith("pkg:maven/org.bouncycastle/")))
                .isTrue();
        assertThat(listed.values())
                .containsExactlyInAnyOrderElementsOf(tarball.keySet().stream()
                        .filter(name -> name.startsWith("lib/"))
                        .map(tarball::get)
                        .toList());
        assertThat(sbom.get("metadata").has("timestamp")).isFalse();
        assertThat(tarball).containsKey(file.getFileName().toString());
    }

    /** Netty would initialize the original's provider in every server with TLS. */
    @Test
    void bouncyCastleIsShippedOnlyRelocatedAndWithItsLicense() throws IOException {
        assertThat(tarball.keySet()).noneMatch(name -> name.startsWith("lib/bc") && name.contains("-jdk18on-"));
        String jar = tarball.keySet().stream()
                .filter(name -> name.startsWith("lib/ternmq-pki-"))
                .findAny()
                .orElseThrow();
        try (var zip = new ZipFile(
                Packages.ROOT.resolve("server/target/dist").resolve(jar).toFile())) {
            assertThat(zip.stream().map(ZipEntry::getName))
                    .contains("META-INF/LICENSE.md", "META-INF/NOTICE")
                    .anyMatch(name -> name.startsWith("ternmq/shaded/bouncycastle/"))
                    .noneMatch(name -> name.startsWith("org/"));
        }
    }

    /** With {@code TERN_BASH}, another bash runs the launcher, such as the 3.2 of macOS. */
    @Tag("soak")
    @Test
    void theTarballRunsTheReadmesFirstCommandsOutsideTheCheckout(@TempDir Path directory) throws IOException {
        Path home = Packages.unpack(".tar.gz", directory.resolve("my programs"));
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("tern"), bin.relativize(home.resolve("bin/tern")));
        if (System.getenv("TERN_BASH") != null) {
            Files.createSymbolicLink(bin.resolve("bash"), Path.of(System.getenv("TERN_BASH")));
        }
        Map<String, String> variables = new HashMap<>(Map.of("PATH", bin + ":" + System.getenv("PATH")));
        variables.put("TERN_JAVA_OPTS", "-XX:TieredStopAtLevel=1"); // the deploy example runs with the defaults

        assertThat(shell(directory, variables, "tern --help").succeeds()).contains("server");
        shell(directory, variables, "tern prepare").succeeds();
        try (Program server = shell(directory, variables, Packages.readmeCommand("server") + " --port 0")) {
            variables.put("TERN_CONNECT", server.awaitServer());
            shell(directory, variables, Packages.readmeCommand("pub")).succeeds();
            assertThat(shell(directory, variables, Packages.readmeCommand("sub"))
                            .succeeds())
                    .contains("hello");
            server.process().destroy();
            assertThat(server.succeeds()).contains("stopping");
        }
        assertThat(directory.resolve("data/shard-0")).isDirectory();
        assertThat(home.resolve("cds"))
                .isDirectoryContaining(file ->
                        file.toString().endsWith(".aot") && file.toFile().length() > 0);
    }

    @Test
    void deployExamplePrintsTheDocumentedOutput(@TempDir Path directory) throws IOException {
        ManualSection example = ManualSection.read("docs/operate/deploy.md", "Example");
        List<String> terminals = example.all("bash");
        Path target = Files.createDirectories(directory.resolve("distribution/target"));
        Path archive = Packages.file(".tar.gz").toAbsolutePath();
        Files.createSymbolicLink(target.resolve(archive.getFileName()), archive);
        Map<String, String> variables = new HashMap<>(Map.of("TERN_CACHE", "/dev/null")); // saves some seconds

        String first = terminals.get(0).strip() + " --port 0";
        try (Program server = Program.start(directory, variables, List.of("sh", "-ec", first))) {
            variables.put("TERN_CONNECT", server.awaitServer());
            Program second = Program.start(directory, variables, List.of("sh", "-ec", terminals.get(1)));

            assertThat(second.succeeds()).containsPattern(example.outputPattern());
        }
    }

    @Test
    void theLauncherNamesAVariableThatWasMistyped(@TempDir Path directory) throws IOException {
        String tern = Packages.unpack(".tar.gz", directory.resolve("home")).resolve("bin/tern") + " --help";
        assertThat(shell(directory, Map.of("TERN_CACHE", "/var/tmp # faster"), tern)
                        .fails())
                .contains("TERN_CACHE", "comment");
        assertThat(shell(directory, Map.of("TERN_HEAP", "512"), tern).fails()).contains("TERN_HEAP: '512'");
    }

    private static Program shell(Path directory, Map<String, String> variables, String command) throws IOException {
        return Program.start(directory, variables, List.of("sh", "-c", "exec " + command));
    }
}
