package io.ternmq.broker.core;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.member.QueueLocks;
import io.ternmq.broker.member.QueueLocks.GroupQueue;
import io.ternmq.broker.member.QueueLocks.Locked;
import io.ternmq.broker.member.QueueLocks.LockedQueue;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.Settings;
import io.ternmq.shard.state.StateWrite;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Locks queues for ordered consumers and persists each lock in the log. A change of owner is written to
 * the log before the new owner is notified.
 *
 * <p>A consumer assumes that it still holds its locks while the server restarts. After a restart, the previous owners
 * therefore keep their queues for one lock timeout. The commands can be created on any thread.
 */
public final class QueueLocking {
    /** The id of the client that holds a lock, by group, topic and queue id. */
    private static final StateType<String> OWNERS = StateType.of(StateKind.QUEUE_LOCK, String.class);

    private final Membership membership;
    private final QueueLocks locks;

    QueueLocking(Membership membership) {
        this.membership = membership;
        this.locks = membership.locks();
    }

    /**
     * Returns a command that locks free queues and renews those the client already holds.
     *
     * @param queues distinct queues of existing topics
     */
    public Command lock(String group, String clientId, List<LockedQueue> queues, Outcome<Locked> outcome) {
        return StateCommand.write(outcome, decision -> decideLock(decision, group, clientId, queues));
    }

    /** Authorizes the client and submits the lock command. */
    public void lock(
            Client client, String group, String clientId, List<LockedQueue> queues, Callback<Locked> callback) {
        client.submit(
                lock(group, clientId, permitted(client, group, queues), new LoopCallback<>(client, callback)),
                callback);
    }

    /** Releases those of the queues that the client holds. The result is their count. */
    public void unlock(
            Client client, String group, String clientId, List<LockedQueue> queues, Callback<Integer> callback) {
        client.submit(
                unlock(group, clientId, permitted(client, group, queues), new LoopCallback<>(client, callback)),
                callback);
    }

    /** One request covers all topics of a consumer, which keeps the others when it loses the right on one. */
    private List<LockedQueue> permitted(Client client, String group, List<LockedQueue> queues) {
        Principal user = client.principal();
        membership.requireJoin(user, group);
        List<LockedQueue> permitted = queues.stream()
                .filter(queue -> user.mayReceiveWithoutGroup(queue.topic()))
                .toList();
        if (permitted.isEmpty() && !queues.isEmpty()) {
            user.requireReceive(queues.get(0).topic(), group);
        }
        return permitted;
    }

    /** Returns a command that releases those of the queues that the client holds. The result is their count. */
    public Command unlock(String group, String clientId, List<LockedQueue> queues, Outcome<Integer> outcome) {
        return StateCommand.write(outcome, decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            List<LockedQueue> freed = locks.unlock(group, clientId, queues);
            freed.forEach(queue -> deletePersisted(decision, new GroupQueue(group, queue)));
            return freed.size();
        });
    }

    Command removeExpired() {
        return StateCommand.write(Outcome.ignored(), decision -> {
            decision.requireSpace(Decision.RECORDS_BYTES);
            List<GroupQueue> expired = locks.removeExpired();
            expired.forEach(queue -> deletePersisted(decision, queue));
            return expired.size();
        });
    }

    /** Returns a command that restores the locks persisted in the log. */
    Command restore() {
        return new InternalCommand(decision -> decision.state()
                .table()
                .all(OWNERS)
                .forEach((key, clientId) -> {
                    GroupQueue queue = queue(key);
                    if (queue != null) {
                        locks.restore(queue, clientId);
                    }
                }));
    }

    private Locked decideLock(Decision decision, String group, String clientId, List<LockedQueue> queues) {
        Locked locked = locks.lock(group, clientId, queues);
        if (locked.full()) {
            decision.memory().limits().hit(LimitKind.PARTITION_LOCKS, group);
        }
        Settings settings = decision.state().settings();
        List<LockedQueue> unpersisted = new ArrayList<>();
        long growthBytes = 0;
        for (LockedQueue queue : locked.acquired()) {
            StateKey<String> key = key(new GroupQueue(group, queue));
            if (clientId.equals(decision.state().table().get(key))) {
                continue;
            }
            var write = new StateWrite(decision.state(), key, clientId);
            boolean isNew = !decision.state().table().contains(key);
            boolean lacksMemory =
                    isNew && !decision.memory().hasHeadroom(MemoryUse.METADATA, growthBytes + write.growthBytes());
            if (lacksMemory) {
                var _ = decision.memory().reportRejection(MemoryUse.METADATA, group);
            }
            if (lacksMemory || (isNew && settings.isFull()) || !decision.hasSpace(Decision.RECORDS_BYTES)) {
                unpersisted.add(queue);
            } else {
                growthBytes += write.growthBytes();
                decision.put(write);
            }
        }
        return unpersisted.isEmpty() ? locked : without(unpersisted, locked, group, clientId);
    }

    /** Releases the locks that could not be persisted. */
    private Locked without(List<LockedQueue> unpersisted, Locked locked, String group, String clientId) {
        locks.unlock(group, clientId, unpersisted);
        List<LockedQueue> queues = new ArrayList<>(locked.queues());
        queues.removeAll(unpersisted);
        List<LockedQueue> taken = new ArrayList<>(locked.acquired());
        taken.removeAll(unpersisted);
        return new Locked(queues, taken, true);
    }

    private static void deletePersisted(Decision decision, GroupQueue queue) {
        decision.delete(key(queue));
    }

    private static StateKey<String> key(GroupQueue queue) {
        return OWNERS.key(
                queue.group(),
                queue.queue().topic(),
                Integer.toString(queue.queue().queueId()));
    }

    private static @Nullable GroupQueue queue(StateKey<String> key) {
        return key.name(2).matches("\\d{1,5}")
                ? new GroupQueue(key.name(0), new LockedQueue(key.name(1), Integer.parseInt(key.name(2))))
                : null;
    }
}
