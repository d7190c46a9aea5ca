package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin.TimedMessage;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.copy.TailComparison.Found;
import io.ternmq.cli.copy.TopicAppend.Source;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Lists the tail of a replaced site, and appends it to the new site. Topic names are escaped. Not thread-safe. */
public final class TailAppend {
    /** Each topic with unacknowledged sends may hold a batch in memory. */
    private static final int SENDING_TOPICS_MAX = 16;

    private final List<Source> sources;
    private final List<Long> branchTimesMs;
    private final CopyEndpoint to;
    private final Consumer<String> notices;
    private final Map<Source, Map<String, TopicAdmin.Change>> sourceTopics = new LinkedHashMap<>();
    private final Map<String, Writer> writers = new HashMap<>();
    private final Set<String> sending = new HashSet<>();
    private final Set<String> failed = new HashSet<>();

    /** What a listed message is. Only the first kind is appended. */
    public enum Kind {
        MESSAGE("message"),
        DEAD_LETTER("dead-letter"),
        RETRY("retry");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }
    }

    /** @param topic not escaped */
    public record LostMessage(String topic, String id, Instant stored, List<String> keys, int bytes, String kind) {}

    private record Writer(AppendSender sender, PartitionLayout layout, TopicAdmin.Change settings) {}

    /**
     * @param sources the old site's shards by number, which must not change
     * @param branchTimesMs for each source, the time until which the new site has the same log
     */
    public TailAppend(List<Source> sources, List<Long> branchTimesMs, CopyEndpoint to, Consumer<String> notices) {
        this.sources = sources;
        this.branchTimesMs = branchTimesMs;
        this.to = to;
        this.notices = notices;
    }

    /** Visits the messages that the new site lacks, and changes nothing. Returns the topics for {@link #append}. */
    public Set<String> list(Predicate<String> isWanted, Consumer<LostMessage> visitor) {
        Set<String> topics = new TreeSet<>();
        new TailComparison(sources, branchTimesMs, to, isWanted, this::reportCancelled)
                .forEachMissing(
                        found -> {
                            if (kindOf(found) == Kind.MESSAGE) {
                                topics.add(found.topic());
                            }
                            StoredMessage message = found.message();
                            visitor.accept(new LostMessage(
                                    NameEscaping.unescape(found.topic()),
                                    message.id(),
                                    message.storedAt(),
                                    message.headers().keys(),
                                    message.body().length,
                                    kindOf(found).word()));
                        },
                        found -> {
                            topics.add(found.topic());
                            notices.accept("left out " + delayed(found.message().id(), found.topic())
                                    + ", because the new site has scheduled it again since");
                        });
        reportUndecided();
        return topics;
    }

    private static Kind kindOf(Found found) {
        if (GroupTopics.isDeadLetters(found.topic())) {
            return Kind.DEAD_LETTER;
        }
        return found.isRetry() ? Kind.RETRY : Kind.MESSAGE;
    }

    /** It is not cancelled here, because a client of the new site may since have relied on its being pending. */
    private void reportCancelled(TimedMessage timer) {
        notices.accept("the old site has cancelled " + delayed(timer.message().id(), timer.topic())
                + ", which the new site will deliver at " + timer.deliverAt() + "; 'tern timer cancel' prevents that");
    }

    private static String delayed(String id, String topic) {
        return "the delayed message " + id.replaceAll("\\p{Cntrl}", "?") + " of " + quoted(topic);
    }

    private static String quoted(String topic) {
        return "'" + NameEscaping.unescape(topic) + "'";
    }

    private void reportUndecided() {
        Map<String, Long> counts = new TreeMap<>();
        for (int shard = 0; shard < sources.size(); shard++) {
            for (var half : sources.get(shard)
                    .endpoint()
                    .admin(admin -> admin.transactions().list(Page.LIMIT_MAX))) {
                if (half.topic() != null
                        && half.message() != null
                        && half.message().stored().toEpochMilli() > branchTimesMs.get(shard)) {
                    counts.merge(half.topic(), 1L, Long::sum);
                }
            }
        }
        counts.forEach((topic, count) ->
                notices.accept("not recovered: " + count + " undecided transactional messages in " + quoted(topic)));
    }

    /** Appends what the new site lacks of these topics, and returns those of which it then lacks nothing. */
    public Set<String> append(Set<String> topics) {
        sources.forEach(source -> sourceTopics.put(source, source.catalog().topics()));
        var before = new TailComparison(sources, branchTimesMs, to, topics::contains, cancelled -> {});
        before.forEachMissing(
                found -> {
                    if (kindOf(found) == Kind.MESSAGE) {
                        attempt(found.topic(), () -> send(found, before));
                    }
                },
                superseded -> {});
        flush();
        to.awaitSends();
        verify(topics);
        writers.forEach((topic, writer) -> finish(topic, writer, before));
        Set<String> complete = new TreeSet<>(topics);
        complete.removeAll(failed);
        return complete;
    }

    /** A rejection ends only this topic, because the others need not wait for it. */
    private void attempt(String topic, Runnable step) {
        try {
            if (!failed.contains(topic)) {
                step.run();
            }
        } catch (InvalidRequestException rejection) {
            notices.accept(String.valueOf(rejection.getMessage()));
            failed.add(topic);
        }
    }

    private void send(Found found, TailComparison comparison) {
        String topic = found.topic();
        Writer writer = writers.computeIfAbsent(topic, first -> open(topic, comparison));
        // Cancelling by handle spares a job that a client schedules meanwhile, which a replacing send would remove.
        for (String handle : comparison.tail(topic).jobs.replacedBy(found.message(), found.timer() != null)) {
            boolean _ = to.admin(
                    admin -> AdminException.runIfFound(() -> admin.timers().cancel(handle)));
        }
        if (found.timer() == null) {
            writer.sender.add(
                    found.source(),
                    Objects.requireNonNull(found.partition()),
                    found.message(),
                    found.content(),
                    writer.layout);
        } else {
            writer.sender.sendDelayed(found.source(), found.timer(), found.content(), writer.layout);
        }
        sending.add(topic);
        if (sending.size() >= SENDING_TOPICS_MAX) {
            flush();
        }
    }

    private void flush() {
        sending.forEach(topic -> attempt(topic, Objects.requireNonNull(writers.get(topic)).sender::flush));
        sending.clear();
    }

    private Writer open(String topic, TailComparison comparison) {
        List<Source> having = sources.stream()
                .filter(source -> topicsOf(source).containsKey(topic))
                .toList();
        if (having.isEmpty()) {
            throw new InvalidRequestException("the old site has delayed messages of " + quoted(topic)
                    + ", but not that topic; nothing was appended to it");
        }
        TopicAdmin.Change settings =
                Objects.requireNonNull(topicsOf(having.get(0)).get(topic));
        TopicView existing = comparison.targetTopic(topic);
        if (existing != null && !existing.writable()) {
            throw new InvalidRequestException("topic " + quoted(topic) + " is not writable on the new site; make it"
                    + " writable, and repeat the command");
        }
        if (existing != null && existing.compacted() && comparison.tail(topic).hasNewerMessages) {
            throw new InvalidRequestException("topic " + quoted(topic) + " is compacted and has newer messages, which"
                    + " the older ones would replace; nothing was appended to it");
        }
        var sender = new AppendSender(sources, to, topic, topic);
        PartitionLayout layout = new TargetTopics(to, Keep.parse(null), notices)
                .layOut(
                        topic,
                        existing == null ? settings : settingsOf(existing),
                        sender.findPartitions(having),
                        existing != null);
        return new Writer(sender, layout, settings);
    }

    private Map<String, TopicAdmin.Change> topicsOf(Source source) {
        return sourceTopics.getOrDefault(source, Map.of());
    }

    private static TopicAdmin.Change settingsOf(TopicView topic) {
        return new TopicAdmin.Change(null, null, null, null, null, topic.attributes());
    }

    private void verify(Set<String> topics) {
        Map<String, Long> missing = new TreeMap<>();
        new TailComparison(
                        sources,
                        branchTimesMs,
                        to,
                        topic -> topics.contains(topic) && !failed.contains(topic),
                        cancelled -> {})
                .forEachMissing(
                        found -> {
                            if (kindOf(found) == Kind.MESSAGE) {
                                missing.merge(found.topic(), 1L, Long::sum);
                            }
                        },
                        superseded -> {});
        missing.forEach(
                (topic, count) -> notices.accept(
                        count + " messages of " + quoted(topic)
                                + " were sent, but the new site does not have them; its deduplication or retention may have dropped them"));
        failed.addAll(missing.keySet());
    }

    /** A new topic gets its settings only now, because they could reject or deduplicate the messages. */
    private void finish(String topic, Writer writer, TailComparison before) {
        writer.sender.reportStrays(notices);
        var definitions = new DefinitionCopy(to, notices);
        TopicView existing = before.targetTopic(topic);
        if (existing == null) {
            definitions.set(topic, writer.settings);
        } else {
            definitions.reportDifferences(topic, writer.settings, settingsOf(existing));
        }
    }
}
