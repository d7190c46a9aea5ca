package io.ternmq.broker.schedule;

import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.memory.MemoryUse;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stores schedules and their progress in the shard's settings. Schedule thread only. */
final class ScheduleStore {
    private static final String SCHEDULES = SettingKey.SCHEDULES;
    private static final String PROGRESS = SettingKey.SCHEDULES + "_PROGRESS";

    private final ShardAccess shard;

    ScheduleStore(ShardAccess shard) {
        this.shard = shard;
    }

    static SettingKey progressKey(String name) {
        return new SettingKey(PROGRESS, name);
    }

    /** Returns the serialised schedules by name. */
    Map<String, String> schedules() {
        Map<String, String> found = new TreeMap<>();
        shard.catalog().settings().forEach((key, value) -> {
            if (key.namespace().equals(SCHEDULES)) {
                found.put(key.key(), value);
            }
        });
        return found;
    }

    @Nullable
    String progress(String name) {
        return shard.catalog().setting(progressKey(name));
    }

    /** Stores the schedule and its progress atomically. */
    void put(ScheduleDefinition scheduleDefinition, String progress) {
        String text = TextFields.format(ScheduleText.fields(scheduleDefinition));
        change(decision -> {
            SettingKey key = new SettingKey(SCHEDULES, scheduleDefinition.name());
            decision.requireMemory(
                    MemoryUse.METADATA, decision.state().settings().growthBytes(key, text));
            decision.append(new SettingPut(key, text));
            decision.append(new SettingPut(progressKey(scheduleDefinition.name()), progress));
        });
    }

    void putProgress(String name, String progress) {
        change(decision -> decision.append(new SettingPut(progressKey(name), progress)));
    }

    void delete(String name) {
        change(decision -> {
            decision.append(new SettingDeleted(new SettingKey(SCHEDULES, name)));
            decision.append(new SettingDeleted(progressKey(name)));
        });
    }

    private interface Change {
        void decide(Decision decision);
    }

    private void change(Change change) {
        boolean unused = shard.<Boolean>execute(outcome -> new StateCommand<>(
                true,
                decision -> {
                    decision.requireSpace(Decision.RECORDS_BYTES + ScheduleDefinition.BODY_BYTES_MAX * 2L);
                    change.decide(decision);
                    return true;
                },
                outcome));
    }
}
