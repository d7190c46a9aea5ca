package io.ternmq.broker.schedule;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.broker.admin.InternalProducer;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.admin.TopicSchedules;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ServerOrigin;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.SingleMessage;
import io.ternmq.protocol.send.StoreOptions;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.schedule.Alarm;
import io.ternmq.schedule.ScheduleDefinition;
import io.ternmq.schedule.ScheduleProgress;
import io.ternmq.schedule.ScheduleService;
import io.ternmq.schedule.ScheduleStore;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.state.StateWrite;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Stores schedules and their progress in the state table. Only the deletion of a topic changes them otherwise. */
public final class ShardScheduleStore implements ScheduleStore {
    private static final int QUEUES_OF_NEW_TOPIC = 8;

    private static final StateType<ScheduleAdmin.Schedule> SCHEDULES = TopicSchedules.DEFINITIONS;
    private static final StateType<ScheduleProgress> PROGRESS = TopicSchedules.PROGRESS;
    private static final StateType<String> PAYERS = TopicSchedules.PAYERS;

    private final ShardAccess shard;
    private final InternalProducer producer;
    private final EpochClock clock;

    /**
     * Whether the stored schedules must be reloaded: at startup, and after a failed write, which may still have taken
     * effect.
     */
    private boolean mayHaveChanged = true;

    /** The schedules that the service knows, so that it learns of those that were deleted with their topic. */
    private final Set<StateKey<?>> loaded = new HashSet<>();

    ShardScheduleStore(Broker broker, ProduceOptions options) {
        this.shard = new ShardAccess(broker);
        this.producer = new InternalProducer(broker, options);
        this.clock = broker.clock();
    }

    /** @param alarm the timer of a manual clock; null to use system time */
    public static ScheduleService service(Broker broker, ProduceOptions options, @Nullable Alarm alarm) {
        return new ScheduleService(
                new ShardScheduleStore(broker, options),
                broker.clock()::time,
                alarm,
                broker.memory().limits());
    }

    @Override
    public boolean isEmpty() {
        return shard.catalog().table().count(SCHEDULES) == 0;
    }

    @Override
    public boolean isLeader() {
        return true;
    }

    @Override
    public void checkTopic(String topic) {
        try {
            Names.checkTopic(topic);
        } catch (IllegalArgumentException invalid) {
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
        if (Names.isWrittenByBroker(topic)) {
            throw AdminException.invalid("topic: " + topic + " (expected: one that applications write to)");
        }
    }

    @Override
    public Optional<Map<String, Supplier<Stored>>> readIfChanged() {
        StateTable table = shard.catalog().table();
        if (!mayHaveChanged && loaded.stream().allMatch(table::contains)) {
            return Optional.empty();
        }
        mayHaveChanged = false;
        loaded.clear();
        Map<String, Supplier<Stored>> found = new HashMap<>();
        for (StateKey<ScheduleAdmin.Schedule> key : table.keys(SCHEDULES)) {
            loaded.add(key);
            found.put(key.name(0), () -> {
                ScheduleAdmin.Schedule definition = Objects.requireNonNull(table.get(key), "deleted with its topic");
                ScheduleProgress progress = table.get(PROGRESS.key(key.name(0)));
                return progress == null
                        ? Stored.startingAt(definition, clock.time())
                        : new Stored(definition, progress);
            });
        }
        return Optional.of(found);
    }

    @Override
    public boolean put(String name, Stored schedule) {
        return put(name, schedule, payer(name));
    }

    private String payer(String name) {
        return shard.catalog().table().getOrDefault(PAYERS.key(name), "");
    }

    @Override
    public boolean put(String name, Stored schedule, String payer) {
        StateKey<ScheduleAdmin.Schedule> key = SCHEDULES.key(name);
        loaded.add(key);
        return change(decision -> {
            var write = new StateWrite(decision.state(), key, schedule.definition());
            if (write.growthBytes() > 0) {
                decision.requireMemory(MemoryUse.METADATA, write.growthBytes());
            }
            decision.put(write);
            decision.put(PROGRESS.key(name), schedule.progress());
            if (payer.isEmpty()) {
                decision.delete(PAYERS.key(name));
            } else {
                decision.put(PAYERS.key(name), payer);
            }
        });
    }

    @Override
    public boolean send(String name, Stored before, Stored after, TickMessage message) {
        TickDone done = new TickDone(PROGRESS.key(name), before.progress(), after.progress());
        return write(() -> producer.paidBy(payer(name)).sendEventually(request(message, done)));
    }

    private static ProduceRequest request(TickMessage tick, TickDone done) {
        Map<String, String> properties = new LinkedHashMap<>(tick.properties());
        properties.put(PropertyNames.UNIQUE_KEY, tick.id());
        return new ProduceRequest(
                SingleMessage.of(tick.body(), properties, 0, 0, tick.sentMs()),
                new SendTarget.AnyShard(tick.topic(), AutoCreation.of(QUEUES_OF_NEW_TOPIC)),
                StoreOptions.of(new ServerOrigin(done, false)));
    }

    @Override
    public boolean delete(String name) {
        return change(decision -> {
            decision.delete(SCHEDULES.key(name));
            decision.delete(PROGRESS.key(name));
            decision.delete(PAYERS.key(name));
        });
    }

    private boolean change(Consumer<Decision> change) {
        return write(() -> shard.change(decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES + ScheduleDefinition.BODY_BYTES_MAX * 2L);
            change.accept(decision);
        }));
    }

    private boolean write(Runnable write) {
        try {
            write.run();
            return true;
        } catch (RejectedException rejection) {
            mayHaveChanged = true;
            if (rejection.detail().startsWith(TickDone.REPEATED)) {
                return false;
            }
            if (rejection.errorCode() == ErrorCode.OVER_QUOTA) { // its detail names the user to the topic's consumers
                throw new RejectedException(
                                ErrorCode.OVER_QUOTA,
                                "the user who has last stored the schedule is at its quota of stored bytes or partitions, or its topic is blocked")
                        .toAdminException();
            }
            throw rejection.toAdminException();
        }
    }
}
