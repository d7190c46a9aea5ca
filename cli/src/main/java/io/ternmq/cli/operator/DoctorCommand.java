package io.ternmq.cli.operator;

import io.ternmq.InvalidRequestException;
import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.cli.client.CliConnection;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.doctor.AddressCheck;
import io.ternmq.cli.doctor.Examination;
import io.ternmq.cli.doctor.Finding;
import io.ternmq.cli.doctor.LoginCheck;
import io.ternmq.cli.doctor.NodeFindings;
import io.ternmq.cli.doctor.SupportBundle;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import io.ternmq.protocol.remoting.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "doctor",
        description = {
            "Lists the problems of a server or cluster, each with its remedy, and measures every node: disk space,"
                    + " fsync latency, clocks, file limits, heap, advertised addresses and certificates. Exits with 1 if"
                    + " a problem is critical or a check fails.",
            "With --json it prints an array of objects: level (OK, SKIP, WARN, FAIL), check, node, detail, remedy, problem."
        },
        footer = {
            "  tern doctor",
            "  tern doctor --bundle support.zip",
            "  tern doctor --data /var/lib/ternmq --config /etc/ternmq/ternmq.properties"
        })
final class DoctorCommand extends QueueCommand {
    /**
     * The time added to the request timeout, because a request to inspect a node may be forwarded twice, and the
     * node's disk may be slow.
     */
    private static final Duration INSPECTION_TIME = Duration.ofSeconds(25);

    private final List<Finding> findings = new ArrayList<>();

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description = "also write a zip file with the findings, metrics, and each node's recent log, settings and"
                    + " thread dump; it has no secrets and no message bodies. Needs the admin role")
    private @Nullable Path bundleFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "check this data directory, and the certificates named in --config, without a running server")
    private @Nullable Path data;

    DoctorCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        if (bundleFile != null && Files.exists(bundleFile)) {
            throw new UsageException("--bundle: " + bundleFile + " exists (expected: a new file)");
        }
        if (data != null && server.isConnectGiven()) {
            throw new UsageException("--data with --connect (expected: one of them)");
        }
        var bundle = new SupportBundle();
        if (data == null) {
            examine(bundle);
        } else {
            NodeFindings.ofStoppedServer(context.serverParts().inspect(context, data, server.configFile()))
                    .forEach(this::report);
        }
        if (common.json()) {
            context.out()
                    .println(JsonText.line(
                            findings.stream().map(Fields::ofRecord).toList()));
        }
        if (bundleFile != null) {
            bundle.write(bundleFile, findings);
            context.err().println("Wrote " + bundleFile);
        }
        return findings.stream().anyMatch(finding -> finding.level() == Finding.Level.FAIL)
                ? ExitStatus.FAILED
                : ExitStatus.OK;
    }

    private void examine(SupportBundle bundle) {
        try {
            if (isRemoting() && !isRouteReachable()) {
                return;
            }
            server.administer(context, false, server.timeout().plus(INSPECTION_TIME), admin -> {
                new Examination(admin, context.clock(), this::report).run();
                LoginCheck.of(admin).forEach(this::report);
                if (bundleFile != null) {
                    bundle.collect(admin, this::report);
                }
                return ExitStatus.OK;
            });
        } catch (TernMQException | AdminException failure) {
            report(Examination.unreachable(failure));
            if (failure instanceof InvalidRequestException && isRemoting()) {
                reportHealth();
            }
        }
    }

    private boolean isRemoting() {
        return server.adminUrl().isEmpty() && !server.isDatabase();
    }

    /** Before version 0.6, a server without users rejects administration from other machines, but not these requests. */
    private void reportHealth() {
        try (CliConnection connection = server.open(context)) {
            Examination.of(EscapingAdmin.unescaped(
                            connection.health(context.clock().time())))
                    .forEach(this::report);
            LoginCheck.of(EscapingAdmin.of(connection.serverAdmin(server.timeout())))
                    .forEach(this::report);
        } catch (TernMQException rejectedAgain) {
            // The login was wrong, which is reported already.
        }
    }

    /** This check runs first, because all later requests go to the advertised address. */
    private boolean isRouteReachable() {
        try (CliConnection connection = server.open(context)) {
            HostPort broker = connection.metadataBroker();
            Finding finding = AddressCheck.ofRoute(broker.host(), broker.port(), server.timeout());
            report(finding);
            return finding.level() == Finding.Level.OK;
        }
    }

    private void report(Finding finding) {
        findings.add(finding);
        if (!common.json()) {
            context.out().println(finding.text());
            context.out().flush();
        }
    }
}
