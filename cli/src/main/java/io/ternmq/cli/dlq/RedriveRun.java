package io.ternmq.cli.dlq;

import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.DeadLetter;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.client.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Paces the batches of one {@code tern dlq retry} or {@code redrive}, and reports the result. Not thread-safe. */
final class RedriveRun {
    enum Action {
        RETRY("retried", "retried"),
        REDRIVE("redrove", "redriven");

        private final String past;
        private final String participle;

        Action(String past, String participle) {
            this.past = past;
            this.participle = participle;
        }
    }

    private final Action action;
    private final OtherGroups otherGroups;
    private final CommandContext context;
    private final String group;
    private final @Nullable String destination;
    private final int batchSize;
    private final PacingLimiter limiter;
    private final ProgressLine progress;
    private final Map<String, Long> countByTopic = new TreeMap<>();
    private final List<Map<String, Object>> failures = new ArrayList<>();
    private long count;

    /** @param destination the topic that receives the dead letters; null for their original topics */
    RedriveRun(
            CommandContext context,
            ServerAdmin admin,
            Action action,
            String group,
            @Nullable String destination,
            int perSecond) {
        this.action = action;
        this.otherGroups = new OtherGroups(admin, group, context.err());
        this.context = context;
        this.group = group;
        this.destination = destination;
        this.batchSize = Math.min(perSecond, DeadLetterAdmin.OFFSETS_MAX);
        this.limiter = new PacingLimiter(perSecond, context.nanoClock());
        this.progress = new ProgressLine(context.console(), context.nanoClock());
    }

    void redrive(DeadLetterShard shard, List<DeadLetter> letters) {
        warnAboutOtherGroups(letters);
        if (destination != null) { // a batch request cannot name a topic
            letters.forEach(letter -> sendAlone(shard, letter));
            return;
        }
        int next = 0;
        while (next < letters.size()) {
            limiter.await();
            List<JobAdmin.StepOutcome> outcomes =
                    send(shard, letters.subList(next, Math.min(letters.size(), next + batchSize)));
            limiter.charge(outcomes.size() - 1);
            for (JobAdmin.StepOutcome outcome : outcomes) {
                record(letters.get(next++), outcome.problem());
            }
            showProgress();
        }
    }

    private void showProgress() {
        progress.show(() -> String.format("%,d %s", count, action.participle));
    }

    /**
     * Resends a dead letter that the operator named. Unlike in a batch, the dead letter is sent even if it was resent
     * before.
     */
    void redriveChosen(DeadLetterShard shard, DeadLetter letter) {
        if (!letter.isRedriven()) {
            redrive(shard, List.of(letter));
            return;
        }
        warnAboutOtherGroups(List.of(letter));
        sendAlone(shard, letter);
    }

    private void sendAlone(DeadLetterShard shard, DeadLetter letter) {
        limiter.await();
        String id = letter.message().offsetId();
        try {
            DeadLetter unused = action == Action.RETRY
                    ? shard.admin().retry(group, id, MessageAdmin.Edit.NONE)
                    : shard.admin().redrive(group, id, new MessageAdmin.Edit(destination, null, null));
            record(letter, null);
            showProgress();
        } catch (AdminException failed) {
            if (failed.kind() != AdminException.Kind.INVALID && failed.kind() != AdminException.Kind.NOT_FOUND) {
                throw interrupted(failed);
            }
            record(letter, failed.detail());
        } catch (TernMQException failed) {
            throw interrupted(failed);
        }
    }

    private void warnAboutOtherGroups(List<DeadLetter> letters) {
        if (action == Action.REDRIVE) {
            progress.clear();
            letters.stream().map(this::topicOf).filter(Objects::nonNull).forEach(otherGroups::warnAbout);
        }
    }

    private @Nullable String topicOf(DeadLetter letter) {
        return destination == null ? letter.originTopic() : destination;
    }

    private UnavailableException interrupted(RuntimeException failed) {
        progress.clear();
        return new UnavailableException(
                failed.getMessage() + " (after " + count + " that were " + action.participle + ")", failed);
    }

    private List<JobAdmin.StepOutcome> send(DeadLetterShard shard, List<DeadLetter> batch) {
        try {
            List<Long> offsets =
                    batch.stream().map(letter -> letter.message().offset()).toList();
            var chosen = new DeadLetterAdmin.Batch(offsets);
            return action == Action.RETRY
                    ? shard.admin().retryAt(group, chosen)
                    : shard.admin().redriveAt(group, chosen);
        } catch (AdminException | TernMQException failed) {
            throw interrupted(failed);
        }
    }

    private void record(DeadLetter letter, @Nullable String problem) {
        if (problem == null) {
            count++;
            countByTopic.merge(String.valueOf(topicOf(letter)), 1L, Long::sum);
            return;
        }
        failures.add(Fields.of(
                "offset", letter.message().offset(), "id", letter.message().id(), "reason", problem));
    }

    /**
     * @param namesTopics whether the text output includes the number of redriven messages per topic; false for a queue
     *     in a database
     */
    int report(long left, boolean json, boolean namesTopics) {
        progress.clear();
        if (json) {
            Map<String, Object> fields = Fields.of(
                    "group", group, action.participle, count, "topics", countByTopic, "failed", failures, "left", left);
            if (action == Action.REDRIVE) {
                fields.put("otherGroups", otherGroups.names());
            }
            context.out().println(JsonText.line(fields));
        } else {
            String topics = countByTopic.entrySet().stream()
                    .map(topic -> topic.getKey() + " " + topic.getValue())
                    .collect(Collectors.joining(", ", " (", ")"));
            context.out()
                    .println(action.past + " " + count + " dead letters of group " + group
                            + (namesTopics && count > 0 ? topics : "") + ", " + left + " left");
            failures.forEach(each -> context.err()
                    .println("offset " + each.get("offset") + "  " + each.get("id") + "  not " + action.participle
                            + ": " + each.get("reason")));
        }
        return failures.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
