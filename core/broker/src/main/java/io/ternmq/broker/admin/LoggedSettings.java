package io.ternmq.broker.admin;

import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.StateWrite;
import java.util.function.Function;

/** The state table in a shard's log. Admin threads only. */
public record LoggedSettings(ShardAccess shard) implements SettingStore {

    /**
     * A row may grow by this much without a memory check. This lets an operator disable a user or replace a secret
     * even when the memory budget is exceeded.
     */
    private static final int UNCHECKED_GROWTH_BYTES = 512;

    @Override
    public StateTable committed() {
        return shard.broker().catalog().table();
    }

    @Override
    public <V> void put(StateKey<V> key, V value) {
        shard.<V>execute(outcome -> StateCommands.put(key, value, outcome));
    }

    @Override
    public void delete(StateKey<?> key) {
        shard.change(decision -> {
            if (decision.state().table().contains(key)) {
                decision.requireSpace(Decision.RECORDS_BYTES);
                decision.delete(key);
            }
        });
    }

    @Override
    public <T> T change(Function<Edit, T> rule) {
        return shard.execute(outcome -> StateCommand.write(outcome, decision -> rule.apply(new Records(decision))));
    }

    private record Records(Decision decision) implements Edit {

        @Override
        public StateTable table() {
            return decision.state().table();
        }

        @Override
        public boolean isFull() {
            return decision.state().settings().isFull();
        }

        @Override
        public void requireSpace() {
            decision.requireSpace(Decision.RECORDS_BYTES);
        }

        @Override
        public <V> void put(StateKey<V> key, V value) {
            var write = new StateWrite(decision.state(), key, value);
            long growthBytes = write.growthBytes();
            if (growthBytes > UNCHECKED_GROWTH_BYTES) {
                decision.requireHeadroom(MemoryUse.METADATA, growthBytes);
            }
            decision.put(write);
        }

        @Override
        public void delete(StateKey<?> key) {
            decision.delete(key);
        }

        @Override
        public long nowMs() {
            return decision.nowMs();
        }
    }
}
