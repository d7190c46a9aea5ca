package io.ternmq.cli.doctor;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.text.Redaction;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** A zip file for a bug report. It contains no messages, users or alert channels. */
public final class SupportBundle {
    private final Map<String, String> files = new TreeMap<>();

    /** Collects the metrics and each node's support files. Anything that cannot be fetched is reported as a finding. */
    public void collect(ServerAdmin admin, Consumer<Finding> findings) {
        attempt("", findings, () -> admin.monitor().metrics().forEach(this::add));
        if (admin.capabilities().contains(Capability.CLUSTER)) {
            attempt("", findings, () -> {
                for (String node : Examination.nodes(admin)) {
                    String directory = node.isEmpty() ? "server" : safeName(node);
                    attempt(
                            node,
                            findings,
                            () -> admin.cluster()
                                    .supportFiles(node)
                                    .forEach((name, text) -> files.put(directory + "/" + safeName(name), text)));
                }
            });
        }
    }

    private static void attempt(String node, Consumer<Finding> findings, Runnable work) {
        try {
            work.run();
        } catch (AdminException rejected) {
            findings.accept(Finding.fail("bundle", "incomplete: " + rejected.detail(), "")
                    .on(node));
        }
    }

    private void add(MetricsSnapshot snapshot) {
        var text = new StringBuilder();
        for (List<MetricsSnapshot.Family> families : List.of(snapshot.families(), snapshot.processFamilies())) {
            for (MetricsSnapshot.Family family : families) {
                family.samples()
                        .forEach(sample -> text.append(family.name())
                                .append(sample.suffix())
                                .append(
                                        sample.labels().isEmpty()
                                                ? ""
                                                : "{" + sample.labels().substring(1) + "}")
                                .append(' ')
                                .append(sample.value())
                                .append('\n'));
            }
        }
        files.put("metrics/" + safeName(snapshot.broker()) + ".txt", text.toString());
    }

    /** Sanitizes a file name from a server, to prevent path traversal when the bundle is unpacked. */
    private static String safeName(String name) {
        return name.replaceAll("[^A-Za-z0-9._-]|^\\.", "_");
    }

    /** @throws java.nio.file.FileAlreadyExistsException if the file exists */
    public void write(Path file, List<Finding> findings) throws IOException {
        files.put(
                "doctor.txt",
                Redaction.apply(findings.stream().map(Finding::text).collect(Collectors.joining("\n", "", "\n"))));
        OutputStream created = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW);
        try (created;
                var zip = new ZipOutputStream(created)) {
            for (Map.Entry<String, String> entry : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException incomplete) {
            Files.deleteIfExists(file);
            throw incomplete;
        }
    }
}
