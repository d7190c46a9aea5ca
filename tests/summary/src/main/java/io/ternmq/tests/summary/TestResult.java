package io.ternmq.tests.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * One test in Surefire's reports.
 *
 * @param reason the first line of the cause; empty if the test passed
 */
record TestResult(String module, String className, String name, double seconds, Outcome outcome, String reason) {
    /** Deep enough for {@code tests/compatibility/spring-boot/boot-3/target/surefire-reports/TEST-*.xml}. */
    private static final int DEPTH_MAX = 7;

    /** Except for the first, these are the names of the report's elements. */
    enum Outcome {
        PASSED,
        FAILURE,
        ERROR,
        SKIPPED
    }

    /** Returns the name without the parameters and the index of a repeated invocation. */
    String method() {
        return name.replaceFirst("[(\\[{].*", "");
    }

    /** @param since the start of this build; older reports are ignored */
    static List<TestResult> readAll(Path checkout, Instant since) throws IOException {
        List<TestResult> results = new ArrayList<>();
        try (Stream<Path> reports = Files.find(
                checkout,
                DEPTH_MAX,
                (file, attributes) -> file.getFileName().toString().matches("TEST-.*\\.xml")
                        && !attributes.lastModifiedTime().toInstant().isBefore(since))) {
            for (Path report : reports.sorted().toList()) {
                String module = checkout.relativize(report).toString().replaceFirst(".target.surefire-reports.*", "");
                NodeList tests = testsIn(report);
                for (int i = 0; i < tests.getLength(); i++) {
                    results.add(of(module, (Element) tests.item(i)));
                }
            }
        }
        return results;
    }

    private static NodeList testsIn(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("testcase");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(report + " (expected: a Surefire report)", e);
        }
    }

    private static TestResult of(String module, Element test) {
        String className = test.getAttribute("classname").replaceFirst(".*\\.", "");
        String name = test.getAttribute("name");
        double seconds = test.hasAttribute("time") ? Double.parseDouble(test.getAttribute("time")) : 0;
        for (Outcome outcome : Outcome.values()) {
            if (test.getElementsByTagName(outcome.name().toLowerCase(Locale.ROOT))
                            .item(0)
                    instanceof Element cause) {
                return new TestResult(module, className, name, seconds, outcome, reason(cause));
            }
        }
        return new TestResult(module, className, name, seconds, Outcome.PASSED, "");
    }

    /** A condition reports a message; a failed assumption reports a stack trace. */
    private static String reason(Element cause) {
        String text = cause.hasAttribute("message") ? cause.getAttribute("message") : cause.getTextContent();
        return text.strip()
                .replaceFirst("^([\\w.]+Exception:\\s+)?(Assumption failed: )?", "")
                .lines()
                .findFirst()
                .orElse("no reason given");
    }
}
