package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One entry in the list of problems. Health, {@code tern doctor}, the console, metrics, alerts and the log all show
 * this list.
 *
 * @param kind a stable code, such as {@code disk-full}. It is text, so that a client can show a kind of a newer version
 * @param degrades whether the problem makes the health degraded. One application's problem, such as its lag, does not
 * @param subject the name of the affected node, shard, group, limit or file; empty for the whole server
 * @param node the cluster node on which the problem exists; empty for a single server or the whole cluster
 * @param since when the problem began, or was first seen
 * @param detail what is wrong, with the measured values
 * @param impact what the problem means for clients
 * @param remedy what an operator should do
 * @param waiting the affected messages; null unless the problem is about an application's messages
 * @param user the user or team that has reached a limit of its own; null for any other problem
 */
public record HealthProblem(
        String kind,
        Level severity,
        boolean degrades,
        @Name(Name.Of.ANY) String subject,
        String node,
        Instant since,
        @Name String detail,
        String impact,
        String remedy,
        @Nullable AffectedMessages waiting,
        @Nullable String user) {
    /** Details quote names that clients have chosen, and end up in log lines and notifications. */
    private static final int TEXT_LENGTH_MAX = 1_000;

    public HealthProblem {
        subject = oneLine(subject, NameEscaping.STORED_CHARS_MAX); // rights are checked against the whole name
        detail = oneLine(detail, TEXT_LENGTH_MAX);
    }

    /** The severity of a problem, most severe first. */
    public enum Level {
        /** Requests fail, data is at risk, or one more failure will stop the cluster. */
        CRITICAL,
        /** Something needs attention before it becomes critical, or affects only one application. */
        WARNING,
        /** Advice about the setup. It notifies nobody. */
        NOTICE
    }

    /**
     * The messages that a problem is about.
     *
     * @param group null if they wait for no group
     * @param topic the topic of the oldest message; null if not known
     * @param seconds the age of the oldest message; 0 if not known
     * @param blockedKey the ordering key of the failing message behind which they wait
     * @param failure the consumer's last error. It may quote a message, so the problem's detail leaves it out
     * @param bytes their estimated size; 0 if not known
     * @param session the client id of the MQTT session that has waited longest for them; null if none, or not known
     */
    public record AffectedMessages(
            @Name(Name.Of.GROUP) @Nullable String group,
            @Name @Nullable String topic,
            long messages,
            long seconds,
            @Nullable String blockedKey,
            @Nullable String failure,
            long bytes,
            @Nullable String session) {

        public AffectedMessages(
                @Nullable String group,
                @Nullable String topic,
                long messages,
                long seconds,
                @Nullable String blockedKey,
                @Nullable String failure) {
            this(group, topic, messages, seconds, blockedKey, failure, 0, null);
        }
    }

    /** Identifies a problem from its begin to its end. */
    public String key() {
        return kind + '\n' + node + '\n' + subject + (user == null ? "" : '\n' + user);
    }

    public HealthProblem ofUser(String name) {
        return new HealthProblem(kind, severity, degrades, subject, node, since, detail, impact, remedy, waiting, name);
    }

    public HealthProblem onNode(String address) {
        return new HealthProblem(
                kind, severity, degrades, subject, address, since, detail, impact, remedy, waiting, user);
    }

    public HealthProblem withSince(Instant time) {
        return new HealthProblem(kind, severity, degrades, subject, node, time, detail, impact, remedy, waiting, user);
    }

    /** Replaces the kind's general remedy with one that fits this case. */
    public HealthProblem withRemedy(String text) {
        return new HealthProblem(kind, severity, degrades, subject, node, since, detail, impact, text, waiting, user);
    }

    /** Returns the node, the detail and the remedy as one line. */
    public String text() {
        return (node.isEmpty() ? "" : node + ": ") + detail + (remedy.isEmpty() ? "" : "; " + remedy);
    }

    private static String oneLine(String text, int lengthMax) {
        String cut = text.length() > lengthMax ? text.substring(0, lengthMax) + "…" : text;
        return cut.chars().anyMatch(Character::isISOControl) ? cut.replaceAll("\\p{Cc}", " ") : cut;
    }
}
