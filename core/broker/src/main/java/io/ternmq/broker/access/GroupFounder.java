package io.ternmq.broker.access;

import io.ternmq.broker.Shard;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.memory.MemoryUse;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.state.HeapBytes;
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
public final class GroupFounder {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFounder.class);

    private final Shard shard;
    private final CreationRules creation;

    public GroupFounder(Broker broker, CreationRules creation) {
        this.shard = broker.shard();
        this.creation = creation;
    }

    /**
     * Creates the missing groups and retry topics.
     *
     * @param loop the caller's event loop, where {@code next} runs once every creation has succeeded or failed
     */
    public void found(LoopReplies loop, Collection<String> groups, Completion next) {
        Founding founding = new Founding(loop, next);
        List<Command> commands = new ArrayList<>(0);
        for (String group : groups) {
            plan(group, founding, commands);
        }
        if (commands.isEmpty()) {
            next.finish();
            return;
        }
        founding.missing.set(commands.size());
        for (Command command : commands) {
            if (!shard.submit(command)) {
                founding.notSubmitted();
            }
        }
    }

    private void plan(String name, Founding founding, List<Command> commands) {
        Catalog catalog = shard.catalog();
        GroupConfig group = catalog.group(name);
        if (group == null && !creation.groups(name)) {
            return;
        }
        try {
            GroupConfig wanted = group == null ? GroupConfig.of(name) : group;
            if (group == null && !shard.memory().hasRoom(MemoryUse.METADATA, HeapBytes.of(wanted))) {
                String unused = shard.memory().reportRejection(MemoryUse.METADATA);
                return;
            }
            if (group == null) {
                commands.add(StateCommands.putGroupIfAbsent(wanted, founding.step()));
            }
            String retryTopic = Names.retryTopic(name);
            if (catalog.topic(retryTopic) == null) {
                commands.add(StateCommands.putTopicIfAbsent(
                        TopicConfig.of(retryTopic, wanted.retryQueues()), founding.step()));
            }
        } catch (IllegalArgumentException e) {
            LOG.warn("Cannot create group '{}': {}", name, e.getMessage());
        }
    }

    /** Counts the pending creations. */
    private static final class Founding {
        private final LoopReplies loop;
        private final Completion next;
        private final AtomicInteger missing = new AtomicInteger();

        Founding(LoopReplies loop, Completion next) {
            this.loop = loop;
            this.next = next;
        }

        <T> Outcome<T> step() {
            return new Outcome<>() {
                @Override
                public void committed(T result) {
                    made();
                }

                @Override
                public void refused(Refusal refusal, String detail) {
                    LOG.warn("Failed to create a group or its retry topic: {}", detail);
                    made();
                }
            };
        }

        /** Runs on the shard thread. */
        private void made() {
            if (missing.decrementAndGet() == 0) {
                loop.add(next);
            }
        }

        /** Runs on the event loop. */
        void notSubmitted() {
            LOG.warn("Failed to create a group or its retry topic: the shard is overloaded");
            if (missing.decrementAndGet() == 0) {
                next.finish();
            }
        }
    }
}
