package io.ternmq.tests.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildSummaryTest {
    private static final String REPORT = """
            <testsuite>
              <testcase classname="io.ternmq.PassedTest" name="seeded(long)[1]" time="15.2"/>
              <testcase classname="io.ternmq.PassedTest" name="seeded(long)[2]" time="15"/>
              <testcase classname="io.ternmq.SendTest" name="one" time="20"><failure message="lost"/></testcase>
              <testcase classname="io.ternmq.SendTest" name="two" time="21"><error message="timeout"/></testcase>
              <testcase classname="io.ternmq.ProxyTest"><skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: nginx is not installed
                at io.ternmq.ProxyTest.start]]></skipped></testcase>
              <testcase classname="io.ternmq.EventsTest"><skipped message="nginx is not installed"/></testcase>
              <testcase classname="io.ternmq.NodeTest"><skipped>org.opentest4j.TestAbortedException:
            needs Node.js
            Cannot run program</skipped></testcase>
              <testcase classname="io.ternmq.CopyTest"><skipped message="no MySQL"/></testcase>
              <testcase classname="io.ternmq.FilterTest"><skipped message="no MySQL"/></testcase>
              <testcase classname="io.ternmq.RetryTest"><skipped message="no MySQL"/></testcase>
              <testcase classname="io.ternmq.SchemaTest"><skipped message="no MySQL"/></testcase>
            </testsuite>
            """;

    private BuildSummary summary;

    @BeforeEach
    void readReports(@TempDir Path checkout) throws IOException {
        Path reports = Files.createDirectories(checkout.resolve("server/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-current.xml"), REPORT);
        Files.setLastModifiedTime(Files.writeString(reports.resolve("TEST-stale.xml"), REPORT), FileTime.fromMillis(0));
        summary = new BuildSummary(TestResult.readAll(checkout, Instant.ofEpochSecond(1)));
    }

    @Test
    void countsOnlyTheTestsOfThisBuild() {
        assertThat(summary.total()).isEqualTo("Tests run: 11, Failures: 1, Errors: 1, Skipped: 7");
    }

    @Test
    void namesEachMethodThatExceedsTheLimitWithAllItsArguments() {
        assertThat(summary.slowerThan(20))
                .containsExactly(
                        "server PassedTest.seeded: 30 s (expected: at most 20 s)",
                        "server SendTest.two: 21 s (expected: at most 20 s)");
    }

    @Test
    void namesEachFailedTest() {
        assertThat(summary.failed()).containsExactly("server SendTest.one: lost", "server SendTest.two: timeout");
    }

    @Test
    void groupsSkippedTestsByReason() {
        assertThat(summary.skipped())
                .containsExactly(
                        "needs Node.js: 1 in NodeTest",
                        "nginx is not installed: 2 in EventsTest, ProxyTest",
                        "no MySQL: 4 in 4 classes");
    }
}
