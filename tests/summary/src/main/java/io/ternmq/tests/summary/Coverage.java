package io.ternmq.tests.summary;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.CoverageNodeImpl;
import org.jacoco.core.analysis.IBundleCoverage;
import org.jacoco.core.analysis.ICounter;
import org.jacoco.core.analysis.ICoverageNode;
import org.jacoco.core.tools.ExecFileLoader;
import org.jacoco.report.DirectorySourceFileLocator;
import org.jacoco.report.FileMultiReportOutput;
import org.jacoco.report.IReportGroupVisitor;
import org.jacoco.report.IReportVisitor;
import org.jacoco.report.html.HTMLFormatter;

/**
 * Reports each module's coverage by the tests of all modules. JaCoCo's own goals count only a module's own tests, or
 * need a second list of all modules.
 */
public final class Coverage {
    /** Deep enough for {@code tests/compatibility/spring-boot/boot-3/target/jacoco.exec}. */
    private static final int DEPTH_MAX = 6;

    private static final List<String> NOT_THE_PRODUCT = List.of("tests", "bench", "examples");
    private static final String SOURCES = "src/main/java";
    private static final String CLASSES = "target/classes";
    private static final int TAB_WIDTH = 4;

    private Coverage() {}

    /** @param args the checkout, and the directory for the HTML report */
    public static void main(String[] args) throws IOException {
        Path checkout = Path.of(args[0]);
        var executed = new ExecFileLoader();
        for (Path module : modulesWith(checkout, "target/jacoco.exec")) {
            executed.load(module.resolve("target/jacoco.exec").toFile());
        }
        IReportVisitor report = new HTMLFormatter()
                .createVisitor(new FileMultiReportOutput(Path.of(args[1]).toFile()));
        report.visitInfo(
                executed.getSessionInfoStore().getInfos(),
                executed.getExecutionDataStore().getContents());
        IReportGroupVisitor group = report.visitGroup("TernMQ");
        System.out.printf(Locale.ROOT, "%-24s %8s %8s%n", "module", "lines", "branches");
        var total = new CoverageNodeImpl(ICoverageNode.ElementType.GROUP, "all");
        for (Path module : modulesWith(checkout, CLASSES)) {
            Path name = checkout.relativize(module);
            if (!Files.isDirectory(module.resolve(SOURCES))
                    || NOT_THE_PRODUCT.stream().anyMatch(name::startsWith)) {
                continue;
            }
            var classes = new CoverageBuilder();
            // Leaves out the jars that the test server has in META-INF.
            new Analyzer(executed.getExecutionDataStore(), classes)
                    .analyzeAll(module.resolve(CLASSES).resolve("io").toFile());
            IBundleCoverage bundle = classes.getBundle(name.toString());
            group.visitBundle(
                    bundle,
                    new DirectorySourceFileLocator(module.resolve(SOURCES).toFile(), "UTF-8", TAB_WIDTH));
            print(bundle);
            total.increment(bundle);
        }
        print(total);
        report.visitEnd();
        System.out.println("Line by line: " + Path.of(args[1], "index.html"));
    }

    private static void print(ICoverageNode node) {
        System.out.printf(
                Locale.ROOT,
                "%-24s %8s %8s%n",
                node.getName(),
                percent(node.getLineCounter()),
                percent(node.getBranchCounter()));
    }

    private static List<Path> modulesWith(Path checkout, String file) throws IOException {
        try (Stream<Path> found = Files.find(checkout, DEPTH_MAX, (path, attributes) -> path.endsWith(file))) {
            return found.map(path -> path.resolve("../..").normalize()).sorted().toList();
        }
    }

    private static String percent(ICounter counter) {
        return counter.getTotalCount() == 0
                ? "-"
                : String.format(Locale.ROOT, "%.1f %%", 100 * counter.getCoveredRatio());
    }
}
