package io.ternmq.cli.group;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.FairSetting;
import io.ternmq.admin.common.KeyRule;
import io.ternmq.cli.terminal.UsageException;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options for a group's fair keys. The engine validates their values. */
final class FairOptions {
    @Option(
            names = "--fair-by",
            paramLabel = "HEADER",
            description = "the header whose values, the fair keys, share the consumers in turn")
    private @Nullable String header;

    @Option(
            names = "--concurrency-per-key",
            paramLabel = "N",
            description = "maximum leased messages of each fair key; 0: no limit")
    private @Nullable Integer concurrency;

    @Option(
            names = "--rate-per-key",
            paramLabel = "N",
            description = "maximum messages per second of each fair key, such as 0.5; 0: no limit")
    private @Nullable Double rate;

    @Option(names = "--no-fair-keys", description = "turn fair keys off, and remove all their settings")
    private boolean isOff;

    /** Returns the change with the attributes of these options added. */
    GroupAdmin.Change addTo(GroupAdmin.Change change, GroupAdmin groups, String group) {
        Map<String, String> attributes = new TreeMap<>();
        if (header != null) {
            if (header.isEmpty()) {
                throw new UsageException("--fair-by: empty (expected: a header name, or --no-fair-keys instead)");
            }
            attributes.put(FairPolicy.HEADER, header);
        }
        if (concurrency != null) {
            attributes.put(FairSetting.CONCURRENCY.attribute(), concurrency == 0 ? "" : concurrency.toString());
        }
        if (rate != null) {
            attributes.put(FairSetting.RATE.attribute(), rate == 0 ? "" : FairSetting.text(rate));
        }
        if (isOff) {
            if (!attributes.isEmpty()) {
                throw new UsageException("--no-fair-keys: with a setting of fair keys (expected: one of them)");
            }
            AdminException.ifFound(() -> groups.settings(group)).stream()
                    .flatMap(current -> current.attributes().keySet().stream())
                    .filter(FairAttributes::includes)
                    .forEach(name -> attributes.put(name, ""));
        }
        attributes.putAll(Objects.requireNonNullElse(change.attributes(), Map.of()));
        return new GroupAdmin.Change(
                change.consumeEnabled(),
                change.broadcastEnabled(),
                change.ordered(),
                change.retriesMax(),
                change.retryDelays(),
                attributes.isEmpty() ? null : attributes);
    }

    /** Adds the settings under the names of their options, if the group is fair. */
    static void addFields(Map<String, Object> fields, Map<String, String> attributes) {
        FairPolicy policy = FairPolicy.of(attributes);
        if (policy != null) {
            KeyRule rule = policy.defaultRule();
            fields.put("fair-by", policy.header());
            fields.put("concurrency-per-key", rule.concurrency());
            fields.put("rate-per-key", shown(rule.ratePerSecond()));
        }
    }

    /** Returns a rate as a number that prints without trailing zeros. */
    static BigDecimal shown(double rate) {
        return new BigDecimal(FairSetting.text(rate));
    }
}
