package io.ternmq.broker.access;

import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.InternalCommand;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommand;
import io.ternmq.broker.member.QueueLocks;
import io.ternmq.broker.member.QueueLocks.GroupQueue;
import io.ternmq.broker.member.QueueLocks.Locked;
import io.ternmq.broker.member.QueueLocks.LockedQueue;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.record.SettingPut;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.state.Settings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Locks queues for ordered consumers and persists each lock as a setting in the log. A change of owner is written
 * before the new owner is notified. Owners keep trusting their locks while the server restarts, so after a start the
 * previous owners keep their queues for one lock timeout. The commands can be created on any thread.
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
        return new StateCommand<>(true, decision -> decideLock(decision, group, clientId, queues), outcome);
    }

    /** Authorizes the client and submits the lock command. */
    public void lock(Client client, String group, String clientId, List<LockedQueue> queues, Answer<Locked> answer) {
        client.principal().toReceive(group);
        submit(client, lock(group, clientId, queues, new LoopAnswer<>(client, answer)), answer);
    }

    /** Releases those of the queues that the client holds. The result is their count. */
    public void unlock(Client client, String group, String clientId, List<LockedQueue> queues, Answer<Integer> answer) {
        client.principal().toReceive(group);
        submit(client, unlock(group, clientId, queues, new LoopAnswer<>(client, answer)), answer);
    }

    private static void submit(Client client, Command command, Answer<?> answer) {
        if (!client.submit(command)) {
            answer.refused(RefusedException.busy());
        }
    }

    /** Returns a command that releases those of the queues that the client holds. The result is their count. */
    public Command unlock(String group, String clientId, List<LockedQueue> queues, Outcome<Integer> outcome) {
        return new StateCommand<>(
                true,
                decision -> {
                    decision.requireRoom(Decision.RECORDS_BYTES);
                    List<LockedQueue> freed = locks.unlock(group, clientId, queues);
                    freed.forEach(queue -> forget(decision, new GroupQueue(group, queue)));
                    return freed.size();
                },
                outcome);
    }

    Command removeExpired() {
        return new StateCommand<>(
                true,
                decision -> {
                    decision.requireRoom(Decision.RECORDS_BYTES);
                    List<GroupQueue> expired = locks.removeExpired();
                    expired.forEach(queue -> forget(decision, queue));
                    return expired.size();
                },
                new Ignored<>());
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
        List<LockedQueue> unnoted = new ArrayList<>();
        long growthBytes = 0;
        for (LockedQueue queue : locked.taken()) {
            SettingKey key = key(new GroupQueue(group, queue));
            Optional<SettingPut> noted = settings.decidePut(key, clientId);
            boolean isNew = settings.get(key) == null;
            boolean isFull = settings.isFull()
                    || !decision.memory()
                            .hasHeadroom(MemoryUse.METADATA, growthBytes + settings.growthBytes(key, clientId));
            if (noted.isPresent() && ((isNew && isFull) || !decision.hasRoom(Decision.RECORDS_BYTES))) {
                unnoted.add(queue);
            } else {
                growthBytes += settings.growthBytes(key, clientId);
                noted.ifPresent(decision::append);
            }
        }
        return unnoted.isEmpty() ? locked : without(unnoted, locked, group, clientId);
    }

    /** Releases the locks that could not be persisted. */
    private Locked without(List<LockedQueue> unnoted, Locked locked, String group, String clientId) {
        List<LockedQueue> unused = locks.unlock(group, clientId, unnoted);
        List<LockedQueue> queues = new ArrayList<>(locked.queues());
        queues.removeAll(unnoted);
        List<LockedQueue> taken = new ArrayList<>(locked.taken());
        taken.removeAll(unnoted);
        return new Locked(queues, taken, true);
    }

    private static void forget(Decision decision, GroupQueue queue) {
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
        String[] words = key.key().split(SEPARATOR, -1);
        return key.namespace().equals(NAMESPACE) && words.length == 3 && words[2].matches("\\d{1,5}")
                ? new GroupQueue(words[0], new LockedQueue(words[1], Integer.parseInt(words[2])))
                : null;
    }
}
