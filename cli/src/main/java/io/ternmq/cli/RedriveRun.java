package io.ternmq.cli;

import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.JobAdmin;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Paces the batches of one {@code tern dlq redrive}, and reports the result. Not thread-safe. */
final class RedriveRun {
    private final CommandContext context;
    private final String group;
    private final int batchSize;
    private final PacingLimiter limiter;
    private final ProgressLine progress;
    private final Map<String, Long> countByTopic = new TreeMap<>();
    private final List<Map<String, Object>> failures = new ArrayList<>();
    private long count;

    RedriveRun(CommandContext context, String group, int perSecond) {
        this.context = context;
        this.group = group;
        this.batchSize = Math.min(perSecond, DeadLetterAdmin.OFFSETS_MAX);
        this.limiter = new PacingLimiter(perSecond, context.nanoClock());
        this.progress = new ProgressLine(context.console(), context.nanoClock());
    }

    void redrive(DeadLetterShard shard, List<DeadLetter> letters) {
        int next = 0;
        while (next < letters.size()) {
            limiter.await();
            List<JobAdmin.StepOutcome> outcomes =
                    send(shard, letters.subList(next, Math.min(letters.size(), next + batchSize)));
            limiter.charge(outcomes.size() - 1);
            for (JobAdmin.StepOutcome outcome : outcomes) {
                record(letters.get(next++), outcome.problem());
            }
            progress.show(() -> String.format("%,d redriven", count));
        }
    }

    private List<JobAdmin.StepOutcome> send(DeadLetterShard shard, List<DeadLetter> batch) {
        try {
            List<Long> offsets =
                    batch.stream().map(letter -> letter.message().offset()).toList();
            return shard.admin().redriveAt(group, new DeadLetterAdmin.Batch(offsets));
        } catch (AdminException | TernMQException failed) {
            progress.clear();
            throw new UnavailableException(failed.getMessage() + " (after " + count + " that were redriven)", failed);
        }
    }

    private void record(DeadLetter letter, @Nullable String problem) {
        if (problem == null) {
            count++;
            countByTopic.merge(String.valueOf(letter.originTopic()), 1L, Long::sum);
            return;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("offset", letter.message().offset());
        fields.put("id", letter.message().id());
        fields.put("reason", problem);
        failures.add(fields);
    }

    /**
     * Prints the result and returns the exit status.
     *
     * @param namesTopics whether the text output includes the number of redriven messages per topic; false for a queue
     *     in a database
     */
    int report(long left, boolean json, boolean namesTopics) {
        progress.clear();
        if (json) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("group", group);
            fields.put("redriven", count);
            fields.put("topics", countByTopic);
            fields.put("failed", failures);
            fields.put("left", left);
            context.console().out().println(JsonText.line(fields));
        } else {
            String topics = countByTopic.entrySet().stream()
                    .map(topic -> topic.getKey() + " " + topic.getValue())
                    .collect(Collectors.joining(", ", " (", ")"));
            context.console()
                    .out()
                    .println("redrove " + count + " dead letters of group " + group
                            + (namesTopics && count > 0 ? topics : "") + ", " + left + " left");
            failures.forEach(each -> context.console()
                    .err()
                    .println("offset " + each.get("offset") + "  " + each.get("id") + "  not redriven: "
                            + each.get("reason")));
        }
        return failures.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
