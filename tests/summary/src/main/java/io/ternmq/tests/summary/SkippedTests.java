package io.ternmq.tests.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Lists the skipped tests in Surefire's reports, grouped by reason. */
public final class SkippedTests {
    /** Deep enough for {@code tests/compatibility/spring-boot/boot-3/target/surefire-reports/TEST-*.xml}. */
    private static final int DEPTH_MAX = 7;

    private static final int NAMES_MAX = 3;

    private SkippedTests() {}

    /**
     * @param args the checkout directory, the build's start time, {@code skipped} if the Spring Boot modules were left
     *     out, and whether this is a quick build
     */
    public static void main(String[] args) throws IOException {
        List<String> lines = new ArrayList<>(describe(Path.of(args[0]), Instant.parse(args[1])));
        if (args[2].equals("skipped")) {
            lines.add("All tests of the Spring Boot starter: maven.repo.local is set; add -Pspring-boot to run them");
        }
        if (Boolean.parseBoolean(args[3])) {
            lines.add("All tests that are slow or need other programs: add -Pfull to run them");
        }
        if (lines.isEmpty()) {
            lines.add("No test was skipped.");
        }
        System.out.println(); // a test library ends its output without a line break
        lines.forEach(line -> System.out.println("[skipped] " + line));
    }

    /** @param since the start of this build; older reports are ignored */
    static List<String> describe(Path checkout, Instant since) throws IOException {
        Map<String, List<String>> classesByReason = new TreeMap<>();
        try (Stream<Path> reports = Files.find(
                checkout,
                DEPTH_MAX,
                (file, attributes) -> file.getFileName().toString().matches("TEST-.*\\.xml")
                        && !attributes.lastModifiedTime().toInstant().isBefore(since))) {
            for (Path report : reports.toList()) {
                NodeList skipped = skippedIn(report);
                for (int i = 0; i < skipped.getLength(); i++) {
                    Element skip = (Element) skipped.item(i);
                    String className = ((Element) skip.getParentNode()).getAttribute("classname");
                    classesByReason
                            .computeIfAbsent(reason(skip), missing -> new ArrayList<>())
                            .add(className.substring(className.lastIndexOf('.') + 1));
                }
            }
        }
        List<String> lines = new ArrayList<>();
        classesByReason.forEach(
                (reason, classes) -> lines.add(reason + ": " + classes.size() + " in " + names(classes)));
        return lines;
    }

    private static String names(List<String> classes) {
        List<String> names = classes.stream().distinct().sorted().toList();
        return names.size() <= NAMES_MAX ? String.join(", ", names) : names.size() + " classes";
    }

    private static NodeList skippedIn(Path report) throws IOException {
        try {
            return DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getElementsByTagName("skipped");
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(report + " (expected: a Surefire report)", e);
        }
    }

    /** A condition reports a message; a failed assumption reports a stack trace. */
    private static String reason(Element skip) {
        String text = skip.hasAttribute("message") ? skip.getAttribute("message") : skip.getTextContent();
        return text.strip()
                .replaceFirst("^([\\w.]+Exception:\\s+)?(Assumption failed: )?", "")
                .lines()
                .findFirst()
                .orElse("no reason given");
    }
}
