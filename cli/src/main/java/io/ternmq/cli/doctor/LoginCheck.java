package io.ternmq.cli.doctor;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.ProblemKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which clients and nodes of a server before version 0.6 will have to log in after the upgrade. */
public final class LoginCheck {

    private static final String NAME = "logins";
    private static final String MANUAL = "; see docs/operate/upgrade.md";
    /** The newest feature level of version 0.5. */
    private static final int OPEN_LEVEL_MAX = 6;

    private static final int CLIENTS_MAX = 20;

    private final ServerAdmin admin;

    private LoginCheck(ServerAdmin admin) {
        this.admin = admin;
    }

    public static List<Finding> of(ServerAdmin admin) {
        return new LoginCheck(admin).run();
    }

    private List<Finding> run() {
        List<HealthProblem> problems = orElse(() -> admin.monitor().health().problems(), List.of());
        Map<String, String> settings = orElse(this::settingsOfOlderServer, Map.of());
        List<Finding> findings = new ArrayList<>();
        // An exposed server without users shows its settings only to the holder of its token.
        boolean isOpen = settings.isEmpty()
                ? problems.stream()
                        .anyMatch(problem -> ProblemKind.OPEN_ACCESS.matches(problem)
                                && problem.detail().startsWith("no users"))
                : "auto".equalsIgnoreCase(settings.get("access"))
                        && (problems.stream().anyMatch(ProblemKind.OPEN_ACCESS::matches)
                                || isSet(settings, "http.trusted-proxies")
                                || isSet(settings, "connection.proxy-protocol-from"))
                        && orElse(() -> admin.accounts().list().isEmpty(), false);
        if (isOpen) {
            findings.add(Finding.warn(
                    NAME,
                    "other machines can reach this server and it has no users, so version 0.6 will make the clients of"
                            + " every protocol log in" + connectedClients(),
                    "give them credentials, and create their users before the upgrade; or set access=off" + MANUAL));
        }
        if ("off".equalsIgnoreCase(settings.get("access"))
                && problems.stream().anyMatch(ProblemKind.OPEN_ACCESS::matches)) {
            findings.add(Finding.warn(
                    NAME,
                    "with access=off, version 0.6 will also open HTTP and MQTT to other machines",
                    "give the clients credentials, and set access=required" + MANUAL));
        }
        if (isSet(settings, "tls.client-authorities") && "false".equals(settings.get("default tls.required"))) {
            findings.add(Finding.warn(
                    NAME,
                    "tls.client-authorities is set, so version 0.6 will reject clients without TLS",
                    "move them to TLS, or set tls.required=false" + MANUAL));
        }
        if (!settings.isEmpty()
                && !isSet(settings, "cluster.secret-file")
                && !isSet(settings, "cluster.tls-certificate")
                && problems.stream().anyMatch(ProblemKind.OPEN_NODE_PORT::matches)) {
            findings.add(Finding.warn(
                    NAME,
                    "the nodes have no secret and no certificates, so they will not start with version 0.6",
                    "upgrade with cluster.secret-file and cluster.tls-mode=allowed" + MANUAL));
        }
        return findings;
    }

    /** Returns the values by name, and the defaults in effect also by "default NAME". Empty from version 0.6 on. */
    private Map<String, String> settingsOfOlderServer() {
        Map<String, String> settings = new HashMap<>();
        if (!admin.capabilities().contains(Capability.CLUSTER)
                || admin.cluster().upgradeStatus().newestLevel() > OPEN_LEVEL_MAX) {
            return settings;
        }
        String text =
                admin.cluster().supportFiles(Examination.nodes(admin).get(0)).getOrDefault("settings.properties", "");
        String previous = "";
        for (String line : text.lines().toList()) {
            String[] setting = line.split("=", 2);
            if (setting.length == 2 && !line.startsWith("#")) {
                settings.put(setting[0], setting[1]);
                if (previous.equals("# default")) {
                    settings.put("default " + setting[0], setting[1]);
                }
            }
            previous = line;
        }
        return settings;
    }

    private static boolean isSet(Map<String, String> settings, String name) {
        return !settings.getOrDefault(name, "").isEmpty();
    }

    private String connectedClients() {
        List<String> clients =
                orElse(() -> Page.all(page -> admin.members().list("", page)), List.<MemberView>of()).stream()
                        .map(member -> (member.group().isEmpty() ? "a producer" : "the group " + member.group())
                                + " at " + member.address().replaceFirst(":\\d+$", ""))
                        .distinct()
                        .toList();
        return clients.isEmpty()
                ? ""
                : Stream.concat(
                                clients.stream().limit(CLIENTS_MAX),
                                clients.size() > CLIENTS_MAX
                                        ? Stream.of((clients.size() - CLIENTS_MAX) + " more")
                                        : Stream.empty())
                        .collect(Collectors.joining(", ", ". Connected now: ", ""));
    }

    /** The examination has reported why a request is rejected. */
    private static <T> T orElse(Supplier<T> request, T unknown) {
        try {
            return request.get();
        } catch (AdminException | TernMQException rejected) {
            return unknown;
        }
    }
}
