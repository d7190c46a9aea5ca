package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the scripts do without a build. {@code PublicationTest} builds a release. */
class ReleaseScriptsTest {
    @TempDir
    private Path directory;

    @Test
    void aReleaseNamesWhatIsMissingBeforeItBuilds() throws IOException {
        assumeTrue(Program.works(directory, "gpg", "--version"), "needs gpg");
        assumeTrue(Program.works(directory, "helm", "version"), "needs helm");
        Checkout checkout = Checkout.copy(directory, "distribution/release", "pom.xml");
        Map<String, String> noKeys = Map.of(
                "GNUPGHOME", Files.createDirectory(directory.resolve("keys")).toString());

        assertThat(checkout.start(noKeys, "distribution/release").fails())
                .contains("required: --url, --git, --maintainer, --key");
        assertThat(checkout.release(noKeys, "--key 1234 --url example.invalid").fails())
                .contains("--url: 'example.invalid' (expected: a URL");
        assertThat(checkout.release(noKeys, "--key 1234 --git https://me:secret@example.invalid/")
                        .fails())
                .contains("has no login");
        assertThat(checkout.release(noKeys, "--key 1234 --maintainer me").fails())
                .contains("--maintainer: 'me' (expected: NAME <E-MAIL ADDRESS>)");
        assertThat(checkout.release(noKeys, "--key 1234 --output .").fails()).contains("expected: a new directory");
        assertThat(checkout.release(noKeys, "--key 1234").fails()).contains("--key: '1234' (expected: a key");

        Files.writeString(checkout.root().resolve("pom.xml"), "");
        assertThat(checkout.release(noKeys, "--key 1234").fails()).contains("commit or revert", "M pom.xml");
        assertThat(checkout.root().resolve("target")).doesNotExist();
    }

    @Test
    void oneCommandChangesTheVersion() throws IOException {
        Checkout checkout = Checkout.copy(directory, "distribution/set-version", "*pom.xml", "deploy", "*.md");
        assertThat(checkout.start(Map.of(), "distribution/set-version 1.0").fails())
                .contains("'1.0' (expected: three numbers");

        String old =
                checkout.start(Map.of(), "distribution/set-version 987.6.5").awaitOutput("Changed (\\S+) to 987.6.5");

        String remaining = "git grep -hF -B1 \"$1\" -- '*pom.xml' deploy 'README*' docs/learn docs/clients || true";
        assertThat(checkout.start(Map.of(), remaining, old).succeeds())
                .doesNotContainIgnoringCase("ternmq")
                .doesNotContain("appVersion", "newTag");
        assertThat(checkout.root().resolve("bom/pom.xml")).content().contains("<version>987.6.5<");
        checkout.start(Map.of(), "distribution/set-version \"$1\" && git diff --exit-code", old)
                .succeeds();
    }
}
