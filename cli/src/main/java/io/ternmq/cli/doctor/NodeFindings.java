package io.ternmq.cli.doctor;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NodeReport;
import io.ternmq.admin.problem.NodeRules;
import io.ternmq.admin.problem.ProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Shows the measurements of one node. Whether they are a problem is for the list of problems to say. */
public final class NodeFindings {
    private NodeFindings() {}

    /** Returns the findings for a machine on which no server runs, and which therefore has no list of its own. */
    public static List<Finding> ofStoppedServer(NodeReport report) {
        List<HealthProblem> problems = NodeRules.check(report);
        return Stream.concat(problems.stream().map(Finding::of), withoutProblems(report, problems).stream())
                .toList();
    }

    /** Returns the measurements about which the node has no problem. */
    static List<Finding> withoutProblems(NodeReport report, List<HealthProblem> problems) {
        List<Finding> findings = new ArrayList<>();
        NodeReport.Disk disk = report.disk();
        if (disk.problem() == null) {
            findings.add(Finding.ok(
                    "disk",
                    NodeRules.size(disk.freeBytes()) + " of " + NodeRules.size(disk.totalBytes()) + " free in "
                            + disk.directory() + " (" + disk.type() + ")"));
            findings.add(Finding.ok("fsync", NodeRules.describeFsync(disk)));
        }
        NodeReport.ProcessUse use = report.process();
        if (use != null) {
            findings.add(
                    use.openFilesMax() == 0
                            ? Finding.skip("files", "the operating system does not report open files")
                            : Finding.ok("files", use.openFiles() + " of " + use.openFilesMax() + " open"));
            findings.add(Finding.ok("heap", NodeRules.describeHeap(use)));
        }
        Set<String> failedChecks = problems.stream()
                .filter(problem -> !ProblemKind.UNSAFE_STORAGE.matches(problem)) // which says nothing about the space
                .map(problem -> Finding.of(problem).check())
                .collect(Collectors.toSet());
        findings.removeIf(finding -> failedChecks.contains(finding.check()));
        report.certificates().stream()
                .filter(certificate ->
                        problems.stream().noneMatch(problem -> problem.subject().equals(certificate.setting())))
                .forEach(certificate ->
                        findings.add(Finding.ok("certificate", NodeRules.describe(certificate, report.ended()))));
        return findings;
    }
}
