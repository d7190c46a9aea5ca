package io.ternmq.broker.account;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import javax.naming.InvalidNameException;
import javax.security.auth.x500.X500Principal;

/** Names the user of a client certificate. Immutable. */
public final class CertificateNames {
    /** Chooses the distinguished name, unless only the common name is a stored user. */
    public static final CertificateNames WITHOUT_RULES = new CertificateNames(List.of());

    /** One rule and the comma after it. A backslash protects a slash. */
    private static final Pattern RULE =
            Pattern.compile("\\G\\s*(?:DEFAULT|RULE:((?:[^\\\\/]|\\\\.)*+)/((?:[^\\\\/]|\\\\.)*+)/([LU]?))\\s*(?:,|$)");

    private static final Pattern ESCAPE_OR_REFERENCE = Pattern.compile("\\\\.|\\$(\\d)");
    private static final Rule DEFAULT = new Rule(Pattern.compile("^.*$", Pattern.DOTALL), "$0", "");

    private final List<Rule> rules;

    /** @param letterCase L for lower case, U for upper case, or empty */
    private record Rule(Pattern pattern, String replacement, String letterCase) {
        String apply(String subject) {
            String name = pattern.matcher(subject).replaceAll(replacement);
            return switch (letterCase) {
                case "L" -> name.toLowerCase(Locale.ROOT);
                case "U" -> name.toUpperCase(Locale.ROOT);
                default -> name;
            };
        }
    }

    private CertificateNames(List<Rule> rules) {
        this.rules = List.copyOf(rules);
    }

    /**
     * Parses rules in the syntax of Kafka's {@code ssl.principal.mapping.rules}.
     *
     * @throws IllegalArgumentException if they are malformed
     */
    public static CertificateNames parse(String text) {
        String all = text.strip();
        List<Rule> rules = new ArrayList<>();
        Matcher next = RULE.matcher(all);
        for (int at = 0; at < all.length(); at = next.end()) {
            if (!next.find()) {
                throw new IllegalArgumentException(
                        "'" + all.substring(at) + "' (expected: DEFAULT, or such as RULE:^CN=(.*?),.*$/$1/L)");
            }
            rules.add(next.group(1) == null ? DEFAULT : rule(next.group(1), next.group(2), next.group(3)));
        }
        return new CertificateNames(rules);
    }

    private static Rule rule(String expression, String replacement, String letterCase) {
        try {
            Pattern pattern = Pattern.compile(expression);
            int groups = pattern.matcher("").groupCount();
            // As in Kafka, a reference to a group that the pattern lacks is plain text.
            String checked = ESCAPE_OR_REFERENCE
                    .matcher(replacement)
                    .replaceAll(found -> Matcher.quoteReplacement(
                            found.group(1) != null && Integer.parseInt(found.group(1)) > groups
                                    ? "\\" + found.group()
                                    : found.group()));
            // A malformed replacement fails only on a match, so try it with a pattern that has the same groups.
            var _ = Pattern.compile("|" + expression).matcher("").replaceFirst(checked);
            return new Rule(pattern, checked, letterCase);
        } catch (PatternSyntaxException malformed) {
            throw new IllegalArgumentException(
                    "'" + expression + "' (expected: a regular expression; " + malformed.getDescription() + ")");
        } catch (IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "'" + replacement + "' (expected: a replacement such as $1@$2; " + malformed.getMessage() + ")");
        }
    }

    /**
     * @param exists tests whether a user is stored, even if disabled
     * @throws InvalidNameException if there are rules, and none matches
     */
    String userOf(X500Principal subject, Predicate<String> exists) throws InvalidNameException {
        String distinguished = subject.getName();
        if (rules.isEmpty()) {
            String common = CommonName.of(subject);
            return exists.test(common) && !exists.test(distinguished) ? common : distinguished;
        }
        return rules.stream()
                .filter(rule -> rule.pattern.matcher(distinguished).matches())
                .findFirst()
                .orElseThrow(() -> new InvalidNameException("'" + distinguished
                        + "' (expected: a subject that one of tls.principal-mapping-rules matches)"))
                .apply(distinguished);
    }
}
