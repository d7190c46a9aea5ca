package io.ternmq.checker.workload;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;

/**
 * Fills, purges, deletes and recreates a topic, and changes a group. A change with an unknown outcome could excuse any
 * later loss, so the workload then moves on to a new topic and group. Not thread-safe.
 */
final class AdminWorkload {
    private static final int SENDS = 6;
    private static final int TOPICS = 3;

    private final Actor actor;
    private final AdminClient client;
    private final Actor bystander;
    private final Set<Workload> workloads;
    /** Taken in turn, so that a stale copy of a deletion has time to arrive before a topic is read again. */
    private final Queue<String> names = new ArrayDeque<>();

    /** @param bystander also sends, through a client that may have cached the topic before it was recreated */
    AdminWorkload(Actor actor, AdminClient client, Client bystander, Set<Workload> workloads) {
        this.bystander = actor.through(bystander);
        this.workloads = workloads;
        this.actor = actor;
        this.client = client;
    }

    void step() {
        boolean isNew = names.size() < TOPICS;
        String name = isNew ? "admin-" + actor.nextId() : names.remove();
        if (!isNew) {
            read(name);
        }
        if (!(isNew ? create(name) : empty(name))
                || (workloads.contains(Workload.GROUP_SETTINGS) && configure(name) == Outcome.UNKNOWN)) {
            return;
        }
        for (int i = 0; i < SENDS; i++) {
            Senders.plain(i % 2 == 0 ? bystander : actor, name);
        }
        Time.letPass(Duration.ofMillis(actor.random.nextInt(4_000)));
        read(name);
        names.add(name);
    }

    private void read(String name) {
        boolean _ = actor.read(name, false, () -> client.read(name));
        Operation.Builder describe = actor.operation(Type.DESCRIBE).group(name);
        var unusedValue = actor.invoke(describe, () -> describe.value(client.attempts(name)));
    }

    private boolean create(String name) {
        Operation.Builder create = actor.operation(Type.CREATE_TOPIC).topic(name);
        return actor.change(create, () -> client.createTopic(name, Topics.keepingAll(workloads))) == Outcome.OK;
    }

    /** Returns whether the topic exists, with a known content. */
    private boolean empty(String name) {
        boolean deletes = workloads.contains(Workload.DELETIONS);
        if (workloads.contains(Workload.PURGES) && (!deletes || actor.random.nextInt(3) == 0)) {
            return actor.change(actor.operation(Type.PURGE).topic(name), () -> client.purge(name)) != Outcome.UNKNOWN;
        }
        if (!deletes) {
            return true;
        }
        Outcome deletion = actor.change(actor.operation(Type.DELETE_TOPIC).topic(name), () -> client.deleteTopic(name));
        return deletion == Outcome.FAILED || (deletion == Outcome.OK && create(name));
    }

    private Outcome configure(String name) {
        int attempts = 2 + actor.random.nextInt(500);
        return actor.change(
                actor.operation(Type.CONFIGURE).group(name).value(attempts), () -> client.setAttempts(name, attempts));
    }
}
