package io.ternmq.tests.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {
    private static final String REPORT = """
            <testsuite>
              <testcase classname="io.ternmq.PassedTest"/>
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

    @Test
    void groupsTheSkippedTestsOfThisBuildByReason(@TempDir Path checkout) throws IOException {
        Path reports = Files.createDirectories(checkout.resolve("tests/server/target/surefire-reports"));
        Files.writeString(reports.resolve("TEST-current.xml"), REPORT);
        Files.setLastModifiedTime(Files.writeString(reports.resolve("TEST-stale.xml"), REPORT), FileTime.fromMillis(0));

        assertThat(SkippedTests.describe(checkout, Instant.ofEpochSecond(1)))
                .containsExactly(
                        "needs Node.js: 1 in NodeTest",
                        "nginx is not installed: 2 in EventsTest, ProxyTest",
                        "no MySQL: 4 in 4 classes");
    }
}
