package io.ternmq.admin;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * An alert rule.
 *
 * @param above the threshold; higher values violate the rule
 * @param of name patterns of the groups, topics or schedules to include, with {@code *} as wildcard; empty for all
 * @param forMs how long a violation must last before the alert fires
 * @param channels the channels to notify; empty for all
 */
public record AlertRule(
        String name,
        AlertMetric watch,
        long above,
        List<String> of,
        List<String> except,
        long forMs,
        long repeatMs,
        List<String> channels,
        boolean enabled) {
    /** The subject of an alert about the whole server. */
    public static final String SERVER = "server";

    public static final long REPEAT_MS = TimeUnit.HOURS.toMillis(4);

    private static final long REPEAT_MS_MIN = TimeUnit.MINUTES.toMillis(1);
    private static final long TIME_MS_MAX = TimeUnit.DAYS.toMillis(30);
    private static final int PERCENT = 100;
    private static final int PATTERNS_MAX = 100;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");
    private static final Pattern GLOB = Pattern.compile("[^\\p{Cntrl}]{1,255}");

    public AlertRule {
        checkName(name);
        of = patterns("of", of);
        except = patterns("except", except);
        channels = List.copyOf(channels);
        channels.forEach(AlertRule::checkName);
        check(above >= 0, "above: " + above, "0 or more");
        check(forMs >= 0 && forMs <= TIME_MS_MAX, "for: " + forMs + " ms", "0 to 30 days");
        check(
                repeatMs >= REPEAT_MS_MIN && repeatMs <= TIME_MS_MAX,
                "repeat: " + repeatMs + " ms",
                "1 minute to 30 days");
    }

    /** Returns the built-in rules, none of which fires on a healthy server. */
    public static List<AlertRule> defaults() {
        return List.of(
                builtIn("far-behind", AlertMetric.LAG_SECONDS, 300),
                builtIn("no-consumer", AlertMetric.NO_CONSUMER, 600),
                builtIn("expiring", AlertMetric.EXPIRING, 0),
                builtIn("dead-letters", AlertMetric.DEAD_LETTERS, 0),
                builtIn("disk", AlertMetric.DISK, 60),
                builtIn("backup", AlertMetric.BACKUP_AGE, 900),
                builtIn("damage", AlertMetric.DAMAGE, 0),
                builtIn("failed-schedule", AlertMetric.FAILED_SCHEDULE, 0),
                builtIn("stuck-transaction", AlertMetric.TRANSACTION_AGE, 0),
                builtIn("health", AlertMetric.HEALTH, 30));
    }

    private static AlertRule builtIn(String name, AlertMetric metric, int forSeconds) {
        return new AlertRule(
                name,
                metric,
                metric.defaultThreshold(),
                List.of(),
                List.of(),
                TimeUnit.SECONDS.toMillis(forSeconds),
                REPEAT_MS,
                List.of(),
                true);
    }

    /** Throws if the rule could never fire. The constructor must accept such a rule, because it may be stored. */
    public void requireEffect() {
        long valueMax = switch (watch) {
            case DISK, RATE_DROP, EXPIRING -> PERCENT;
            case HEALTH -> HealthProblem.Level.values().length;
            case FAILED_SCHEDULE -> 1;
            default -> Long.MAX_VALUE;
        };
        check(above < valueMax, "above: " + above, "less than " + valueMax + ", or the rule could never fire");
        boolean isOfServer =
                watch == AlertMetric.DISK || watch == AlertMetric.DAMAGE || watch == AlertMetric.BACKUP_AGE;
        check(
                !isOfServer || appliesTo(SERVER),
                of.isEmpty() ? "except: " + String.join(" ", except) : "of: " + String.join(" ", of),
                "none, because this metric is of the whole server");
    }

    public boolean appliesTo(String subject) {
        return (of.isEmpty() || of.stream().anyMatch(glob -> matches(glob, subject)))
                && except.stream().noneMatch(glob -> matches(glob, subject));
    }

    /**
     * Matches a glob in which {@code *} is the wildcard. The running time is at most proportional to the glob's length
     * times the text's length.
     */
    public static boolean matches(String pattern, String text) {
        String glob = NameEscaping.unescapeAny(pattern);
        int at = 0;
        int next = 0;
        int star = -1;
        int starAt = 0;
        while (at < text.length()) {
            if (next < glob.length() && glob.charAt(next) == '*') {
                star = next++;
                starAt = at;
            } else if (next < glob.length() && glob.charAt(next) == text.charAt(at)) {
                next++;
                at++;
            } else if (star >= 0) {
                next = star + 1;
                at = ++starAt;
            } else {
                return false;
            }
        }
        while (next < glob.length() && glob.charAt(next) == '*') {
            next++;
        }
        return next == glob.length();
    }

    public static void checkName(String name) {
        check(NAME.matcher(name).matches(), "name: " + name, "1 to 100 letters, digits, dots, hyphens or underscores");
    }

    private static List<String> patterns(String field, List<String> patterns) {
        check(patterns.size() <= PATTERNS_MAX, field + ": " + patterns.size() + " names", "at most " + PATTERNS_MAX);
        patterns.forEach(glob -> check(GLOB.matcher(glob).matches(), field + ": " + glob, "a name such as billing*"));
        return List.copyOf(patterns);
    }

    private static void check(boolean isValid, String what, String expected) {
        if (!isValid) {
            throw AdminException.invalid(what + " (expected: " + expected + ")");
        }
    }
}
