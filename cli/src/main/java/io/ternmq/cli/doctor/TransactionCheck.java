package io.ternmq.cli.doctor;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.KafkaTransactionAdmin;
import io.ternmq.admin.KafkaTransactionAdmin.KafkaTransaction;
import io.ternmq.admin.KafkaTransactionAdmin.TransactionState;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.text.DurationText;
import java.util.List;

/** Finds the transactions of Kafka's producers that have been open for long. */
final class TransactionCheck {
    static final String NAME = "transaction";
    private static final long AGE_SECONDS_MAX = 300;

    private TransactionCheck() {}

    static List<Finding> of(KafkaTransactionAdmin transactions) {
        List<KafkaTransaction> oldest;
        try {
            oldest = transactions.list("", MonitorAdmin.ISSUES_MAX);
        } catch (AdminException rejected) {
            if (!rejected.code().equals("unsupported")) {
                throw rejected;
            }
            return List.of(Finding.skip(NAME, "a node runs a version without Kafka's transactions"));
        }
        List<Finding> stuck = oldest.stream()
                .filter(open -> open.ageSeconds() > AGE_SECONDS_MAX)
                .map(open -> Finding.warn(NAME, detail(open), remedy(open)))
                .toList();
        if (!stuck.isEmpty()) {
            return stuck;
        }
        return List.of(Finding.ok(
                NAME, oldest.isEmpty() ? "no Kafka transaction is open" : "the oldest: " + detail(oldest.get(0))));
    }

    private static String detail(KafkaTransaction open) {
        return "%s of producer %s has been open for %d s and holds back %s"
                .formatted(
                        open.printableId(),
                        open.producerId(),
                        open.ageSeconds(),
                        open.partitionCount() == 0 ? "only consumer offsets" : open.partitionSummary());
    }

    private static String remedy(KafkaTransaction open) {
        if (open.state() != TransactionState.ONGOING) {
            return "it is decided, and ends once all its shards accept writes; see 'tern health'";
        }
        return "restart its producer, wait for its timeout of " + DurationText.format(open.timeoutMs())
                + ", or discard its records: tern transaction abort --number " + open.number() + " "
                + shellArgument(open.printableId());
    }

    /** A client chooses the id, and an operator pastes it into a shell. */
    private static String shellArgument(String id) {
        String quoted = id.matches("[\\w.-]+") ? id : "'" + id.replace("'", "'\\''") + "'";
        return id.startsWith("-") ? "-- " + quoted : quoted;
    }
}
