package io.ternmq.broker.admin;

import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.state.Settings;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The settings in a shard's log. Admin threads only. */
public record LoggedSettings(ShardAccess shard) implements SettingStore {

    /**
     * A setting may grow by this much without a memory check. This lets an operator disable a user or replace a secret
     * even when the memory budget is exceeded.
     */
    private static final int UNCHECKED_GROWTH_BYTES = 512;

    @Override
    public Map<SettingKey, String> committed() {
        return shard.broker().catalog().settings();
    }

    @Override
    public void put(SettingKey key, String value) {
        shard.<String>execute(outcome -> StateCommands.putSetting(key, value, outcome));
    }

    @Override
    public void delete(SettingKey key) {
        boolean unused = shard.execute(outcome -> StateCommands.deleteSetting(key, outcome));
    }

    @Override
    public <T> T change(Function<Edit, T> rule) {
        return shard.execute(outcome -> StateCommand.write(outcome, decision -> rule.apply(new Records(decision))));
    }

    private record Records(Decision decision) implements Edit {

        private Settings settings() {
            return decision.state().settings();
        }

        @Override
        public @Nullable String get(SettingKey key) {
            return settings().get(key);
        }

        @Override
        public void forEach(BiConsumer<SettingKey, String> action) {
            settings().forEach(action);
        }

        @Override
        public boolean isFull() {
            return settings().isFull();
        }

        @Override
        public void requireSpace() {
            decision.requireSpace(Decision.RECORDS_BYTES);
        }

        @Override
        public void put(SettingKey key, String value) {
            long growthBytes = settings().growthBytes(key, value);
            if (growthBytes > UNCHECKED_GROWTH_BYTES) {
                decision.requireHeadroom(MemoryUse.METADATA, growthBytes);
            }
            settings().decidePut(key, value).ifPresent(decision::append);
        }

        @Override
        public void delete(SettingKey key) {
            settings().decideDelete(key).ifPresent(decision::append);
        }

        @Override
        public long nowMs() {
            return decision.nowMs();
        }
    }
}
