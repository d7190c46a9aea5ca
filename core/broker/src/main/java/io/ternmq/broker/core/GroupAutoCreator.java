package io.ternmq.broker.core;

import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.HeapBytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Auto-creates what a consumer group needs: the group itself, if auto-creation is enabled, and its retry topic. A
 * group that cannot be created is skipped; its members get an error when they pull.
 */
public final class GroupAutoCreator {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAutoCreator.class);

    private final Shard shard;
    private final CreationRules creation;

    public GroupAutoCreator(Broker broker, CreationRules creation) {
        this.shard = broker.shard();
        this.creation = creation;
    }

    /**
     * Creates the missing groups and retry topics.
     *
     * @param loop the caller's event loop, where {@code next} runs once every creation has succeeded or failed
     */
    public void createMissing(Owner owner, LoopReplies loop, Collection<String> groups, Completion next) {
        PendingCreations pending = new PendingCreations(loop, next);
        List<Command> commands = new ArrayList<>(0);
        for (String group : groups) {
            plan(owner, group, pending, commands);
        }
        if (commands.isEmpty()) {
            next.finish();
            return;
        }
        pending.remaining.set(commands.size());
        for (Command command : commands) {
            if (!shard.submit(command.ownedBy(owner))) {
                pending.notSubmitted();
            }
        }
    }

    private void plan(Owner owner, String name, PendingCreations pending, List<Command> commands) {
        Catalog catalog = shard.catalog();
        GroupConfig group = catalog.group(name);
        if (group == null && !creation.groups(name)) {
            return;
        }
        try {
            GroupConfig wanted = group == null ? GroupConfig.of(name) : group;
            if (group == null && !shard.memory().admits(MemoryUse.METADATA, owner, HeapBytes.of(wanted))) {
                shard.memory().reportRejection(MemoryUse.METADATA, owner.name());
                return;
            }
            if (group == null) {
                commands.add(StateCommands.putGroupIfAbsent(wanted, pending.step()));
            }
            String retryTopic = Names.retryTopic(name);
            if (catalog.topic(retryTopic) == null) {
                commands.add(StateCommands.putTopicIfAbsent(
                        TopicConfig.of(retryTopic, wanted.retryQueues()), pending.step()));
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("Cannot create group '{}': {}", name, e.getMessage());
        }
    }

    private static final class PendingCreations {
        private final LoopReplies loop;
        private final Completion next;
        private final AtomicInteger remaining = new AtomicInteger();

        PendingCreations(LoopReplies loop, Completion next) {
            this.loop = loop;
            this.next = next;
        }

        <T> Outcome<T> step() {
            return new Outcome<>() {
                @Override
                public void onCommitted(T result) {
                    stepDone();
                }

                @Override
                public void onRejected(ErrorCode errorCode, String detail) {
                    LOG.warn("Failed to create a group or its retry topic: {}", detail);
                    stepDone();
                }
            };
        }

        /** Runs on the shard thread. */
        private void stepDone() {
            if (remaining.decrementAndGet() == 0) {
                loop.add(next);
            }
        }

        /** Runs on the event loop. */
        void notSubmitted() {
            LOG.warn("Failed to create a group or its retry topic: the shard is overloaded");
            if (remaining.decrementAndGet() == 0) {
                next.finish();
            }
        }
    }
}
