package io.ternmq.cli.database;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.JobAdmin;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.engine.OffsetRange;
import io.ternmq.engine.ReadResponse;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a queue in a database. A dead letter's offset id consists of its partition and offset, such as
 * {@code %DLQ%billing/database/0/4}. A redrive sends the message again and records the dead letter as redriven, both
 * in one transaction.
 */
final class DatabaseDeadLetterAdmin implements DeadLetterAdmin {
    static final String TOPIC_PREFIX = "%DLQ%";
    private static final int SCAN_COUNT = 256;

    private final DatabaseQueueAccess database;

    DatabaseDeadLetterAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    private Partition partition(String group) {
        return database.find(TOPIC_PREFIX + group).stream()
                .findFirst()
                .orElseThrow(() -> DatabaseAdmin.unknown("group", group));
    }

    private Set<Long> redriven(Partition partition, long from, long to) {
        return database.await(database.tools().redriven(partition, from, to));
    }

    @Override
    public List<Summary> summaries() {
        return database.await(database.tools().allTopics()).stream()
                .filter(topic -> topic.startsWith(TOPIC_PREFIX))
                .map(topic -> summary(topic.substring(TOPIC_PREFIX.length())))
                .toList();
    }

    private Summary summary(String group) {
        Partition partition = partition(group);
        OffsetRange range = database.range(partition);
        long count = range.end() - range.begin();
        return new Summary(
                group,
                count,
                count - redriven(partition, range.begin(), range.end()).size());
    }

    @Override
    public Page<DeadLetter> read(String group, long offset, boolean onlyLeft, int countMax, int bodyBytesMax) {
        Partition partition = partition(group);
        OffsetRange range = database.range(partition);
        long from = Math.max(offset, range.begin());
        if (from >= range.end()) {
            return new Page<>(List.of(), null);
        }
        ReadResponse response = database.stored(partition, from, countMax);
        long next = response.nextOffset();
        Set<Long> redriven = redriven(partition, from, next);
        List<DeadLetter> letters = new ArrayList<>();
        for (StoredMessage message : response.messages()) {
            boolean isRedriven = redriven.contains(message.offset());
            if (!isRedriven || !onlyLeft) {
                MessageView view = CliMessageConverter.toView(message, offsetId(partition, message), bodyBytesMax);
                letters.add(new DeadLetter(group, view, originTopic(partition, message), isRedriven));
            }
        }
        return new Page<>(letters, next > from && next < range.end() ? Long.toString(next) : null);
    }

    private static String offsetId(Partition partition, StoredMessage dead) {
        return partition + "/" + dead.offset();
    }

    private static @Nullable String originTopic(Partition partition, StoredMessage dead) {
        return dead.partition().topic().equals(partition.topic())
                ? null
                : dead.partition().topic();
    }

    /**
     * Finds a dead letter by its offset id or its producer-assigned id. Producer-assigned ids are not indexed, so all
     * of the group's dead letters are scanned and the newest match is returned.
     */
    @Override
    public DeadLetter get(String group, String id) {
        Matcher offsetId = Pattern.compile(Pattern.quote(partition(group) + "/") + "(\\d{1,18})")
                .matcher(id);
        boolean isOffsetId = offsetId.matches();
        DeadLetter found = null;
        String next = isOffsetId ? offsetId.group(1) : "0";
        while (next != null) {
            Page<DeadLetter> page =
                    read(group, Long.parseLong(next), false, isOffsetId ? 1 : SCAN_COUNT, Integer.MAX_VALUE);
            for (DeadLetter letter : page.items()) {
                found = id.equals(
                                isOffsetId
                                        ? letter.message().offsetId()
                                        : letter.message().id())
                        ? letter
                        : found;
            }
            next = isOffsetId ? null : page.next();
        }
        if (found == null) {
            throw DatabaseAdmin.unknown("message", id);
        }
        return found;
    }

    @Override
    public DeadLetter redrive(String group, String id, MessageAdmin.Edit edit) {
        DeadLetter letter = get(group, id);
        String problem = send(partition(group), letter.message().offset(), edit, false);
        if (problem != null) {
            throw AdminException.invalid(problem);
        }
        return letter;
    }

    @Override
    public List<JobAdmin.StepOutcome> redriveAt(String group, Batch batch) {
        Partition partition = partition(group);
        return batch.offsets().stream()
                .map(offset -> new JobAdmin.StepOutcome(
                        offset.toString(), send(partition, offset, MessageAdmin.Edit.NONE, true), null))
                .toList();
    }

    /**
     * Redrives the dead letter at the offset. Returns null on success, or else the reason why the dead letter was not
     * sent.
     */
    private @Nullable String send(Partition partition, long offset, MessageAdmin.Edit edit, boolean onlyOnce) {
        StoredMessage dead = database.stored(partition, offset, 1).messages().stream()
                .filter(message -> message.offset() == offset)
                .findFirst()
                .orElse(null);
        if (dead == null) {
            return "it no longer exists";
        }
        String topic = edit.topic() == null ? originTopic(partition, dead) : edit.topic();
        if (topic == null) {
            return "its original topic is unknown";
        }
        if (database.find(topic).isEmpty()) {
            return "topic '" + topic + "' does not exist";
        }
        Message again = CliMessageConverter.toRedriveMessage(dead, topic)
                .property(PropertyNames.REDRIVEN_FROM, offsetId(partition, dead));
        again = CliMessageConverter.withProperties(again, Objects.requireNonNullElse(edit.properties(), Map.of()));
        byte[] body = edit.body();
        return database.await(database.tools().redrive(dead, body == null ? again : again.body(body), onlyOnce))
                ? null
                : "it was redriven before";
    }

    @Override
    public Summary purge(String group) {
        Summary before = summary(group);
        boolean unused = database.await(database.admin().deleteTopic(TOPIC_PREFIX + group));
        return before;
    }

    @Override
    public Page<DeadLetter> list(
            String group, boolean newestFirst, MessageQuery.Filter filter, Page.Request page, int bodyBytesMax) {
        throw DatabaseAdmin.unsupported("filtering dead letters");
    }

    @Override
    public Page<DeadLetter> search(@Nullable String group, MessageQuery.Filter filter, Page.Request page) {
        throw DatabaseAdmin.unsupported("filtering dead letters");
    }

    @Override
    public DeadLetter retry(String group, String id, MessageAdmin.Edit edit) {
        throw DatabaseAdmin.unsupported("retrying dead letters");
    }

    @Override
    public List<JobAdmin.StepOutcome> retryAt(String group, Batch batch) {
        throw DatabaseAdmin.unsupported("retrying dead letters");
    }

    @Override
    public JobAdmin.Job startRetry(String group, Redrive options) {
        throw DatabaseAdmin.unsupported("jobs");
    }

    @Override
    public JobAdmin.Job startRedrive(String group, Redrive redrive) {
        throw DatabaseAdmin.unsupported("jobs");
    }
}
