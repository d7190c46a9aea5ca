package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.admin.Capability;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.client.admin.SystemNames;
import io.ternmq.client.message.Origin;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A source that has TernMQ's admin interface: a server, a cluster, a directory or a database. */
final class TernSource implements CopySource {
    /** The first bytes of an LZ4 frame and of a Zstandard frame. */
    private static final Set<Integer> CODEC_MAGIC = Set.of(0x04224D18, 0x28B52FFD);

    private final CopyEndpoint endpoint;

    TernSource(CopyEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public Map<String, TopicAdmin.Change> topics() {
        Map<String, TopicAdmin.Change> topics = new TreeMap<>();
        for (TopicView topic : endpoint.topics()) {
            topics.put(
                    topic.name(),
                    new TopicAdmin.Change(null, null, null, topic.readable(), topic.writable(), topic.attributes()));
        }
        return topics;
    }

    @Override
    public List<Partition> partitions(String topic) {
        return endpoint.partitions(topic, view -> view.readable() || view.messages() > 0);
    }

    @Override
    public boolean hasPartitionNumbers() {
        return !endpoint.isDatabase();
    }

    @Override
    public List<SourceGroup> groups() {
        return endpoint.admin(admin -> Page.all(page -> admin.groups().list("", GroupAdmin.Sort.NAME, page)).stream()
                .filter(group -> !SystemNames.isGroup(group.name()))
                .map(group -> group(admin, group))
                .toList());
    }

    private static SourceGroup group(ServerAdmin admin, GroupView group) {
        GroupAdmin.Backoff delays = admin.groups().settings(group.name()).retryDelays();
        return new SourceGroup(
                group.name(),
                new GroupAdmin.Change(
                        group.consumeEnabled(),
                        group.broadcastEnabled(),
                        group.ordered(),
                        group.retriesMax(),
                        delays,
                        group.attributes()),
                group.topics().stream().map(GroupView.TopicProgress::topic).collect(Collectors.toSet()),
                group.members() > 0
                        || !admin.offsets().inFlight(group.name(), 1).isEmpty());
    }

    @Override
    public void forEachDelayed(Consumer<Delayed> action) {
        forEachDelayedOf("", action);
    }

    @Override
    public void forEachDelayedOf(String topic, Consumer<Delayed> action) {
        String firstShard = endpoint.admin(ServerAdmin::shards).get(0);
        endpoint.forEachTimerOf(topic, timer -> {
            if (timer.message().packed()) {
                throw CopiedMessages.codecMissing(timer.message().id(), timer.topic());
            }
            MessageView view = timer.message();
            String queueId = view.properties().get(PropertyNames.REAL_QUEUE_ID);
            boolean followsKey = queueId != null && queueId.startsWith("+");
            Partition partition = followsKey
                    ? null
                    : new Partition(timer.topic(), Objects.requireNonNullElse(view.broker(), firstShard), (int)
                            MessageProperties.number(queueId, view.partition()));
            action.accept(new Delayed(
                    timer.topic(), timer.deliverAt().toEpochMilli(), CopiedMessages.stored(timer), partition));
        });
    }

    @Override
    public Set<Long> resolved(Partition deadLetters, long from, long to) {
        String group = deadLetters.topic().substring(GroupTopics.DEAD_LETTERS.length());
        Set<Long> resolved = new HashSet<>();
        for (long next = from; next < to; ) {
            long offset = next;
            Page<DeadLetterAdmin.DeadLetter> page = endpoint.admin(admin ->
                    admin.shard(deadLetters.broker()).deadLetters().read(group, offset, false, Page.LIMIT_MAX, 0));
            page.items().stream()
                    .filter(DeadLetterAdmin.DeadLetter::isRedriven)
                    .forEach(letter -> resolved.add(letter.message().offset()));
            next = page.next() == null ? to : Long.parseLong(page.next());
        }
        return resolved;
    }

    /**
     * The embedded engine does not report compression, so a body that looks compressed is checked through the admin
     * API.
     */
    @Override
    public boolean isPacked(Partition partition, StoredMessage message) {
        if (Origin.find(message).isPresent()) {
            return message.isPacked();
        }
        byte[] body = message.body();
        if (endpoint.isDatabase()
                || body.length < Integer.BYTES
                || !CODEC_MAGIC.contains(ByteBuffer.wrap(body).getInt())) {
            return false;
        }
        var query = new MessageQuery(
                partition.topic(), partition.id(), false, null, null, message.offset(), MessageQuery.Filter.ALL, 0);
        return endpoint.admin(admin -> admin.messages().browse(query, Page.Request.first(1))).items().stream()
                .anyMatch(MessageView::packed);
    }

    @Override
    public long removedCount(Partition partition, long from, long to) {
        return endpoint.ifSupported(admin -> admin.shard(partition.broker())
                        .offsets()
                        .removedCount(partition.topic(), partition.id(), from, to))
                .orElse(0L);
    }

    @Override
    public List<String> heldBackTopics() {
        return endpoint.admin(ServerAdmin::shards).stream()
                .flatMap(shard -> endpoint
                        .ifSupported(admin -> admin.shard(shard).offsets().heldBackTopics())
                        .stream())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public List<String> undecided() {
        return endpoint.admin(admin -> admin.transactions().list(Page.LIMIT_MAX)).stream()
                .flatMap(transaction -> Stream.ofNullable(transaction.topic()))
                .toList();
    }

    @Override
    public List<ScheduleAdmin.Schedule> schedules() {
        return endpoint.can(Capability.SCHEDULES)
                ? endpoint.admin(admin -> admin.schedules().list()).stream()
                        .map(ScheduleAdmin.Status::schedule)
                        .toList()
                : List.of();
    }
}
