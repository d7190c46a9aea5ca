package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Claim;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.Owned;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.admin.definition.RunningInstance;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.state.OwnerRows;
import io.ternmq.shard.state.StateWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The owners of definitions, and the instances that declare them, in the metadata shard. Admin threads only. */
public final class DefinitionOwners implements DefinitionRules.OwnerStorage {

    /** By user, and by {@link RunningInstance.Update#key}. */
    static final StateType<RunningInstance> INSTANCES =
            StateType.of(StateKind.DECLARING_INSTANCE, RunningInstance.class);

    private final ShardAccess shard;

    DefinitionOwners(ShardAccess shard) {
        this.shard = shard;
    }

    private void requireLevel() {
        if (!shard.catalog().featureLevel().has(Feature.DEFINITION_OWNERS)) {
            throw AdminException.unsupported("owner: given (expected: none until 'tern upgrade finalize' has run)");
        }
    }

    @Override
    public List<Owned> owners() {
        requireLevel();
        return shard.catalog().table().all(OwnerRows.OWNERS).entrySet().stream()
                .map(row -> new Owned(
                        Kind.valueOf(row.getKey().name(0)), row.getKey().name(1), row.getValue()))
                .toList();
    }

    @Override
    public void own(@Nullable String owner, List<Claim> claims) {
        requireLevel();
        Optional<Taken> taken =
                shard.execute(outcome -> StateCommand.write(outcome, decision -> own(decision, owner, claims)));
        taken.ifPresent(conflict -> conflict.claim.requireFree(conflict.owner, owner));
    }

    private record Taken(Claim claim, String owner) {}

    private static Optional<Taken> own(Decision decision, @Nullable String owner, List<Claim> claims) {
        List<StateWrite> writes = new ArrayList<>();
        for (Claim claim : claims) {
            StateKey<String> key = OwnerRows.key(claim.kind(), claim.name());
            String current = decision.state().table().get(key);
            if (current != null && !claim.isFree(current, owner)) {
                return Optional.of(new Taken(claim, current));
            } else if (owner != null && exists(decision, claim)) {
                writes.add(new StateWrite(decision.state(), key, owner));
            }
        }
        writes.forEach(write -> write.requireCapacity(false));
        long bytes = writes.stream().mapToLong(StateWrite::growthBytes).sum();
        decision.requireSpace(Decision.RECORDS_BYTES + Math.max(0, bytes));
        if (bytes > 0) {
            decision.requireMemory(MemoryUse.METADATA, bytes);
        }
        writes.forEach(decision::put);
        if (owner == null) {
            claims.forEach(claim -> decision.delete(OwnerRows.key(claim.kind(), claim.name())));
        }
        return Optional.empty();
    }

    /** The other kinds need a role, and not all of their entries are stored yet, or at all. */
    private static boolean exists(Decision decision, Claim claim) {
        return switch (claim.kind()) {
            case TOPIC -> decision.state().topics().get(claim.name()) != null;
            case GROUP -> decision.state().groups().get(claim.name()) != null;
            case SCHEDULE -> decision.state().table().contains(TopicSchedules.DEFINITIONS.key(claim.name()));
            default -> true;
        };
    }

    @Override
    public List<String> announce(String user, String owner, String instance, @Nullable String revision) {
        requireLevel();
        StateTable table = shard.catalog().table();
        Map<String, RunningInstance> rows = new HashMap<>();
        table.keys(INSTANCES, user).forEach(key -> rows.compute(key.name(1), (_, _) -> table.get(key)));
        // Each instance writes only its own row, so this need not run on the shard's thread.
        RunningInstance.Update update = RunningInstance.announce(
                rows,
                owner,
                instance,
                revision,
                shard.timeMs(),
                shard.broker().memory().limits());
        shard.change(decision -> store(decision, user, update));
        return update.revisions();
    }

    private static void store(Decision decision, String user, RunningInstance.Update update) {
        decision.requireSpace(Decision.RECORDS_BYTES);
        RunningInstance stored = update.stored();
        if (stored != null) {
            var write = new StateWrite(decision.state(), INSTANCES.key(user, update.key()), stored);
            write.requireCapacity(true);
            decision.put(write);
        }
        update.removed().forEach(key -> decision.delete(INSTANCES.key(user, key)));
    }
}
