package io.ternmq.broker.core;

import io.ternmq.broker.member.QueueLocks;
import io.ternmq.broker.member.QueueLocks.GroupQueue;
import io.ternmq.broker.member.QueueLocks.Locked;
import io.ternmq.broker.member.QueueLocks.LockedQueue;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.state.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Locks queues for ordered consumers and persists each lock as a setting in the log. A change of owner is written to
 * the log before the new owner is notified.
 *
 * <p>A consumer assumes that it still holds its locks while the server restarts. After a restart, the previous owners
 * therefore keep their queues for one lock timeout. The commands can be created on any thread.
 */
public final class QueueLocking {
    private static final String NAMESPACE = "TERN_QUEUE_LOCKS";
    private static final String SEPARATOR = " ";

    private final QueueLocks locks;

    QueueLocking(QueueLocks locks) {
        this.locks = locks;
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
        client.principal().requireReceive(group);
        client.submit(lock(group, clientId, queues, new LoopCallback<>(client, callback)), callback);
    }

    /** Releases those of the queues that the client holds. The result is their count. */
    public void unlock(
            Client client, String group, String clientId, List<LockedQueue> queues, Callback<Integer> callback) {
        client.principal().requireReceive(group);
        client.submit(unlock(group, clientId, queues, new LoopCallback<>(client, callback)), callback);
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
        return new InternalCommand(decision -> decision.state().settings().forEach((key, clientId) -> {
            GroupQueue queue = queue(key);
            if (queue != null) {
                locks.restore(queue, clientId);
            }
        }));
    }

    private Locked decideLock(Decision decision, String group, String clientId, List<LockedQueue> queues) {
        Locked locked = locks.lock(group, clientId, queues);
        Settings settings = decision.state().settings();
        List<LockedQueue> unpersisted = new ArrayList<>();
        long growthBytes = 0;
        for (LockedQueue queue : locked.acquired()) {
            SettingKey key = key(new GroupQueue(group, queue));
            Optional<SettingPut> put = settings.decidePut(key, clientId);
            boolean isNew = settings.get(key) == null;
            boolean isFull = settings.isFull()
                    || !decision.memory()
                            .hasHeadroom(MemoryUse.METADATA, growthBytes + settings.growthBytes(key, clientId));
            if (put.isPresent() && ((isNew && isFull) || !decision.hasSpace(Decision.RECORDS_BYTES))) {
                unpersisted.add(queue);
            } else {
                growthBytes += settings.growthBytes(key, clientId);
                put.ifPresent(decision::append);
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
        decision.state().settings().decideDelete(key(queue)).ifPresent(decision::append);
    }

    private static SettingKey key(GroupQueue queue) {
        return new SettingKey(
                NAMESPACE,
                queue.group()
                        + SEPARATOR
                        + queue.queue().topic()
                        + SEPARATOR
                        + queue.queue().queueId());
    }

    private static @Nullable GroupQueue queue(SettingKey key) {
        String[] parts = key.key().split(SEPARATOR, -1);
        return key.namespace().equals(NAMESPACE) && parts.length == 3 && parts[2].matches("\\d{1,5}")
                ? new GroupQueue(parts[0], new LockedQueue(parts[1], Integer.parseInt(parts[2])))
                : null;
    }
}
