package io.ternmq.runtime.admin;

import io.ternmq.Admin;
import io.ternmq.Backup;
import io.ternmq.BlockedKey;
import io.ternmq.DeadLetterQueue;
import io.ternmq.Declaration;
import io.ternmq.DefinitionChanges;
import io.ternmq.Definitions;
import io.ternmq.DelayedQueue;
import io.ternmq.FairKey;
import io.ternmq.GroupDescription;
import io.ternmq.GroupSettings;
import io.ternmq.Health;
import io.ternmq.Lag;
import io.ternmq.OffsetChange;
import io.ternmq.OutboxMessages;
import io.ternmq.Partition;
import io.ternmq.ResetEffect;
import io.ternmq.Schedules;
import io.ternmq.TopicDescription;
import io.ternmq.TopicMessages;
import io.ternmq.TopicPurge;
import io.ternmq.TopicSettings;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.common.BackupWait;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.admin.common.PurgePlan;
import io.ternmq.engine.Engine;
import io.ternmq.engine.ProtocolAdmin;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.protocol.attribute.RetentionPlan;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The public admin API of every engine. Thread-safe. */
public final class TranslatedAdmin implements Admin {

    private static final int PARTITIONS_MAX = 1_024;

    private final Engine engine;
    private final @Nullable TransactionOutbox outbox;
    private final Converters converters;
    private final AdminCalls calls;
    private final ApiHealth health;
    private final Consumer<Runnable> closeWithQueue;
    private final @Nullable ProtocolAdmin protocol;

    public TranslatedAdmin(
            Engine engine,
            Converters converters,
            @Nullable TransactionOutbox outbox,
            Consumer<Runnable> closeWithQueue) {
        this.closeWithQueue = closeWithQueue;
        this.outbox = outbox;
        this.engine = engine;
        this.converters = converters;
        this.calls = new AdminCalls(engine::serverAdmin);
        this.health = new ApiHealth(engine, outbox);
        this.protocol = engine.protocolAdmin().orElse(null);
    }

    @Override
    public List<String> topics() {
        if (protocol != null) {
            return Awaiting.get(protocol.topics());
        }
        var ofApplications = new TopicAdmin.Selection("", false);
        return calls
                .read(admin -> Page.all(page -> admin.topics().list(ofApplications, TopicAdmin.Sort.NAME, page)))
                .stream()
                .map(TopicView::name)
                .sorted()
                .toList();
    }

    @Override
    public Optional<TopicDescription> topic(String name) {
        if (protocol != null) {
            return Awaiting.get(protocol.topic(name));
        }
        return calls.find(admin -> {
            List<PartitionView> partitions = Page.all(page -> admin.topics().partitions(name, page));
            return new TopicDescription(
                    name,
                    partitions.stream()
                            .map(each -> AdminValues.partition(admin, name, each.broker(), each.partition()))
                            .toList(),
                    partitions.stream().mapToLong(PartitionView::messages).sum(),
                    // Do not count delayed messages for a dead-letter topic. Metrics poll these topics, and in a
                    // database the count scans all delayed messages.
                    name.startsWith(deadLetterTopic(""))
                            ? 0
                            : admin.timers().counts().getOrDefault(name, 0L));
        });
    }

    @Override
    public Map<Partition, Integer> partitionNumbers(String topic) {
        if (protocol != null) {
            return Awaiting.get(protocol.partitionNumbers(topic));
        }
        return calls.find(admin -> {
                    List<PartitionView> partitions =
                            Page.all(page -> admin.topics().partitions(topic, page));
                    return partitions.stream()
                            .filter(each -> NumberedPartition.numberOf(each) >= 0)
                            .collect(Collectors.toUnmodifiableMap(
                                    each -> AdminValues.partition(admin, topic, each.broker(), each.partition()),
                                    NumberedPartition::numberOf));
                })
                .orElse(Map.of());
    }

    @Override
    public void putTopic(String name, int partitions) {
        putTopic(name, partitions, Map.of());
    }

    @Override
    public void putTopic(String name, int partitions, Map<String, String> attributes) {
        if (partitions < 1 || partitions > PARTITIONS_MAX) {
            throw new IllegalArgumentException(
                    "partitions: " + partitions + " (expected: 1 to " + PARTITIONS_MAX + ")");
        }
        if (protocol != null) {
            Awaiting.get(protocol.putTopic(name, partitions, Map.copyOf(attributes)));
        } else {
            var change = new TopicAdmin.Change(partitions, null, null, null, null, Map.copyOf(attributes));
            calls.change(admin -> admin.topics().put(name, change));
        }
    }

    @Override
    public void putTopicWithTotal(String name, int totalPartitions, Map<String, String> attributes) {
        var change = new TopicAdmin.Change(null, null, null, null, null, Map.copyOf(attributes));
        calls.change(admin -> admin.topics().putWithTotal(name, totalPartitions, change));
        if (protocol != null) {
            protocol.forgetRoute(name);
        }
    }

    @Override
    public Optional<TopicSettings> topicSettings(String name) {
        return calls.find(admin -> TranslatedSettings.of(admin.topics().get(name)));
    }

    @Override
    public TopicSettings configureTopic(String name, UnaryOperator<TopicSettings> change) {
        TopicSettings changed = calls.change(admin -> TranslatedSettings.change(admin.topics(), name, change));
        if (protocol != null) {
            protocol.forgetRoute(name);
        }
        return changed;
    }

    @Override
    public boolean deleteTopic(String name) {
        return protocol != null
                ? Awaiting.get(protocol.deleteTopic(name))
                : calls.change(admin -> admin.topics().remove(name));
    }

    @Override
    public long purgeTopic(String name) {
        return calls.change(admin -> admin.topics().purge(name));
    }

    @Override
    public TopicPurge planPurge(String name) {
        PurgePlan plan = calls.read(admin -> PurgePlan.of(admin, name));
        return new TopicPurge(name, plan.messages(), NumberedOffset.byPartition(plan.ends()));
    }

    @Override
    public long purgeTopic(TopicPurge plan) {
        return calls.change(admin -> admin.topics().purgeWithin(plan.topic(), NumberedOffset.of(plan.before())));
    }

    @Override
    public long previewRetention(String name, Map<String, String> attributes) {
        return calls.read(admin -> RetentionPlan.of(admin, name, attributes)).deleted();
    }

    @Override
    public List<String> groups() {
        if (protocol != null) {
            return Awaiting.get(protocol.groups());
        }
        return calls.read(admin -> admin.groups().allSettings()).stream()
                .map(GroupAdmin.Settings::name)
                .sorted()
                .toList();
    }

    @Override
    public Optional<GroupDescription> group(String name) {
        return calls.find(admin -> new GroupDescription(
                name,
                TranslatedSettings.of(admin.groups().settings(name)),
                admin.members().ofGroup(name).stream()
                        .map(MemberView::clientId)
                        .sorted()
                        .toList(),
                admin.groups().get(name).topics().stream()
                        .collect(Collectors.toMap(
                                GroupView.TopicProgress::topic,
                                topic -> AdminValues.lag(topic.lagMessages(), topic.lagSeconds())))));
    }

    @Override
    public GroupSettings configureGroup(String name, UnaryOperator<GroupSettings> change) {
        return calls.changeInSteps(admin -> TranslatedSettings.change(admin.groups(), name, change));
    }

    @Override
    public void pauseGroup(String name) {
        var _ = calls.change(admin -> admin.groups().pause(name, null));
    }

    @Override
    public void pauseGroup(String name, Duration duration) {
        long durationMs = TimeUnit.MILLISECONDS.convert(duration);
        var _ = calls.change(admin -> admin.groups().pause(name, durationMs));
    }

    @Override
    public void resumeGroup(String name) {
        var _ = calls.change(admin -> admin.groups().resume(name));
    }

    @Override
    public boolean deleteGroup(String name) {
        return protocol != null
                ? Awaiting.get(protocol.deleteGroup(name))
                : calls.change(admin -> admin.groups().remove(name, true));
    }

    @Override
    public long removeTopicFromGroup(String group, String topic) {
        return calls.change(admin -> admin.groups().removeTopic(group, topic));
    }

    @Override
    public Lag lag(String group, String topic) {
        return Awaiting.get(engine.lag(group, topic));
    }

    @Override
    public Map<String, Lag> lags(String topic) {
        Map<String, Lag> lags = new TreeMap<>();
        calls.read(admin -> admin.topics().groups(topic))
                .forEach(group -> lags.put(group.group(), AdminValues.lag(group.lagMessages(), group.lagSeconds())));
        return Collections.unmodifiableMap(lags);
    }

    @Override
    public List<FairKey> fairKeys(String group, int countMax) {
        return calls.read(admin -> admin.offsets().fairKeys(group, countMax).stream()
                .filter(key -> key.lagMessages() > 0)
                .map(key -> new FairKey(key.key(), key.lagMessages(), key.inFlight()))
                .toList());
    }

    @Override
    public List<BlockedKey> blockedKeys(String group, int countMax) {
        return calls.read(admin -> admin.offsets().blockedKeys(group, countMax).stream()
                .map(key -> {
                    String broker = Objects.requireNonNullElse(
                            key.broker(), admin.shards().get(0));
                    Partition partition = new Partition(key.topic(), broker, key.partition());
                    return new BlockedKey(key.orderingKey(), partition, key.offset(), key.attempts(), key.waiting());
                })
                .toList());
    }

    @Override
    public void skip(String group, Partition partition, long offset) {
        var _ = calls.change(admin -> {
            admin.shard(partition.broker()).offsets().skip(group, partition.topic(), partition.id(), offset);
            return true;
        });
    }

    @Override
    public Optional<Lag> outboxLag() {
        return Optional.ofNullable(outbox).filter(TransactionOutbox::isOpen).map(TransactionOutbox::lag);
    }

    @Override
    public OutboxMessages outbox() {
        if (outbox == null) {
            throw new UnsupportedException("outbox: none (expected: one set with TernMQ.at(…).outbox(database))");
        }
        return outbox.messages(stored -> new EngineReceivedMessage(stored, converters));
    }

    @Override
    public Health health() {
        return health.health();
    }

    @Override
    public List<Health.Problem> problems() {
        return health.problems();
    }

    @Override
    public void reset(String group, String topic, Instant time) {
        if (protocol != null) {
            Awaiting.get(protocol.reset(group, topic, time));
        } else {
            var _ = calls.changeInSteps(admin -> admin.offsets()
                    .forceReset(
                            TranslatedSettings.getOrCreate(admin.groups(), group)
                                    .name(),
                            target(topic, time),
                            true));
        }
    }

    @Override
    public ResetEffect reset(String group, Partition partition, long offset) {
        return effect(calls.change(
                admin -> admin.shard(partition.broker()).offsets().reset(group, target(partition, offset))));
    }

    @Override
    public ResetEffect previewReset(String group, String topic, Instant time) {
        return effect(calls.read(admin -> admin.offsets().preview(group, target(topic, time))));
    }

    @Override
    public ResetEffect previewReset(String group, Partition partition, long offset) {
        return effect(calls.read(
                admin -> admin.shard(partition.broker()).offsets().preview(group, target(partition, offset))));
    }

    @Override
    public OffsetChange planReset(String group, String topic, Instant time) {
        return change(calls.read(admin -> admin.offsets().preview(group, target(topic, time))));
    }

    @Override
    public OffsetChange reset(String group, String topic, Map<Integer, Long> offsets) {
        return change(calls.change(
                admin -> admin.offsets().reset(group, OffsetAdmin.Target.of(topic, NumberedOffset.of(offsets)))));
    }

    private static OffsetChange change(OffsetAdmin.Reset reset) {
        return new OffsetChange(
                NumberedOffset.byPartition(reset.offsets()),
                NumberedOffset.byPartition(reset.undoOffsets()),
                effect(reset));
    }

    private static OffsetAdmin.Target target(String topic, Instant time) {
        return new OffsetAdmin.Target(topic, null, null, AdminValues.clamp(time), null);
    }

    private static OffsetAdmin.Target target(Partition partition, long offset) {
        return new OffsetAdmin.Target(partition.topic(), partition.id(), null, null, offset);
    }

    private static ResetEffect effect(OffsetAdmin.Reset reset) {
        return new ResetEffect(reset.again(), reset.skipped());
    }

    @Override
    public TopicMessages messages(String topic) {
        return new TranslatedMessages(calls, converters, topic);
    }

    @Override
    public DelayedQueue delayed(String topic) {
        return new TranslatedDelays(calls, converters, topic);
    }

    @Override
    public DeadLetterQueue deadLetters(String group) {
        return new TranslatedDeadLetters(calls, converters, group);
    }

    @Override
    public Map<String, Long> unresolvedDeadLetters() {
        Map<String, Long> counts = new TreeMap<>();
        calls.read(admin -> admin.deadLetters().summaries()).stream()
                .filter(summary -> summary.left() > 0)
                .forEach(summary -> counts.put(summary.group(), summary.left()));
        return Collections.unmodifiableMap(counts);
    }

    @Override
    public Declaration declare(String application, Definitions definitions) {
        Declaration declaration = new TranslatedDefinitions(calls, converters).declare(application, definitions);
        closeWithQueue.accept(declaration::close);
        return declaration;
    }

    @Override
    public DefinitionChanges plan(Definitions definitions) {
        return new TranslatedDefinitions(calls, converters).plan(definitions);
    }

    @Override
    public DefinitionChanges apply(Definitions definitions, long messagesMax) {
        return new TranslatedDefinitions(calls, converters).apply(definitions, messagesMax);
    }

    @Override
    public Schedules schedules() {
        return new TranslatedSchedules(
                calls, admin -> protocol != null ? protocol.schedules() : admin.schedules(), converters);
    }

    @Override
    public Backup backup(DoubleConsumer progress) {
        return backupOf(calls.read(admin -> BackupWait.run(admin.backups(), now -> {
            double ofShard = now.totalBytes() == 0 ? 0 : (double) now.copiedBytes() / (double) now.totalBytes();
            progress.accept((now.shard() - 1 + ofShard) / now.shards());
        })));
    }

    @Override
    public boolean addShard(int shardCount) {
        return calls.read(admin -> admin.cluster().addShard(shardCount));
    }

    @Override
    public int featureLevel() {
        return calls.read(admin -> admin.cluster().upgradeStatus().level());
    }

    @Override
    public boolean finalizeUpgrade() {
        return calls.read(admin -> {
            var before = admin.cluster().upgradeStatus();
            return admin.cluster().finalizeUpgrade(before.newestLevel()) || before.level() < before.newestLevel();
        });
    }

    @Override
    public boolean setReplicas(int replicas) {
        return calls.read(admin -> admin.cluster().setReplicas(replicas));
    }

    @Override
    public List<Backup> backups() {
        return calls.read(admin -> admin.backups().list()).stream()
                .filter(backup -> backup.shards() > 0) // otherwise its manifest is unreadable
                .map(TranslatedAdmin::backupOf)
                .toList();
    }

    @Override
    public Optional<Backup> lastBackup() {
        return Optional.ofNullable(calls.read(admin -> admin.backups().status()).last())
                .map(TranslatedAdmin::backupOf);
    }

    private static Backup backupOf(BackupAdmin.BackupSummary backup) {
        return new Backup(
                backup.id(),
                backup.destination(),
                backup.time(),
                backup.earliest(),
                backup.bytes(),
                backup.copiedBytes());
    }
}
