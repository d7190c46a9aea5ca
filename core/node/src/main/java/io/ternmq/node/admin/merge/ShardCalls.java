package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AuditAdmin;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.node.ShardHandle;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls shards on behalf of one caller, and records which shards are missing from the results because they were
 * unreachable or lagging. Not thread-safe.
 */
public final class ShardCalls {
    private final List<ShardHandle> shards;
    private final Starter starter;
    private final MetadataPush push;
    private final @Nullable DeferredChanges deferred;
    private final Set<ShardHandle> missing = new TreeSet<>(Comparator.comparingInt(ShardHandle::number));

    /** Starts a call at a shard. */
    public interface Starter {
        /** Returns a supplier that blocks for the result, and throws {@link AdminException} if there is none. */
        Supplier<@Nullable Object> start(ShardHandle shard, AdminCall call);
    }

    /** A shard's result or rejection. */
    record Part<T>(
            ShardHandle shard, @Nullable T result, @Nullable AdminException rejection) {
        boolean isSuccess() {
            return rejection == null;
        }

        boolean isUnreachable() {
            return rejection != null
                    && (rejection.code().equals(AdminException.SHARD_UNREACHABLE)
                            || rejection.code().equals("stopped"));
        }

        boolean isNotFound() {
            return rejection != null && rejection.kind() == AdminException.Kind.NOT_FOUND;
        }

        T value() {
            return Objects.requireNonNull(result);
        }

        AdminException failure() {
            return Objects.requireNonNull(rejection);
        }
    }

    /** @param deferred null if each change of a topic or group waits for all shards */
    public ShardCalls(
            List<ShardHandle> shards, Starter starter, MetadataPush push, @Nullable DeferredChanges deferred) {
        this.deferred = deferred;
        this.push = push;
        this.shards = shards;
        this.starter = starter;
    }

    public List<String> missing() {
        return missing.stream().map(ShardHandle::brokerName).toList();
    }

    void addMissing(ShardHandle shard) {
        missing.add(shard);
    }

    List<ShardHandle> shards() {
        return shards;
    }

    MetadataPush push() {
        return push;
    }

    @Nullable
    DeferredChanges deferred() {
        return deferred;
    }

    /** Returns the shards that can copy a change of the metadata shard now. */
    static List<ShardHandle> copying(List<ShardHandle> all) {
        return all.stream()
                .filter(shard -> shard.number() > 0 && shard.state() != ShardHandle.State.LEADERLESS)
                .toList();
    }

    public AdminAreas metadata() {
        return of(shards.get(0));
    }

    public AdminAreas of(ShardHandle shard) {
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                return starter.start(shard, call).get();
            }
        };
    }

    /** Calls the shards at the same time. The function must call exactly one operation and return its result. */
    @SuppressWarnings("unchecked")
    <T> List<Part<T>> each(List<ShardHandle> targets, BiFunction<ShardHandle, AdminAreas, T> operation) {
        List<Supplier<@Nullable Object>> started = targets.stream()
                .map(shard -> starter.start(shard, AdminCall.of(admin -> operation.apply(shard, admin))))
                .toList();
        List<Part<T>> parts = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            try {
                parts.add(new Part<>(targets.get(i), (T) started.get(i).get(), null));
            } catch (AdminException rejection) {
                parts.add(new Part<>(targets.get(i), null, rejection));
            }
        }
        return parts;
    }

    <T> List<Part<T>> each(Function<AdminAreas, T> operation) {
        return each(shards, (shard, admin) -> operation.apply(admin));
    }

    /**
     * Returns the results of the shards that succeeded, at least one. Skips shards that are unreachable or lack the
     * resource. If that leaves no shard, throws the rejection of a skipped shard. Any other kind of rejection is always
     * thrown.
     */
    <T> List<Part<T>> successful(List<Part<T>> parts) {
        for (Part<T> part : parts) {
            if (!part.isSuccess() && !part.isUnreachable() && !part.isNotFound()) {
                throw part.failure();
            }
        }
        List<Part<T>> successful = parts.stream().filter(Part::isSuccess).toList();
        if (successful.isEmpty()) {
            throw parts.stream()
                    .filter(Part::isUnreachable)
                    .findFirst()
                    .orElse(parts.get(0))
                    .failure();
        }
        parts.stream().filter(Part::isUnreachable).forEach(part -> missing.add(part.shard));
        return successful;
    }

    /** Runs the operation on all shards and returns the {@linkplain #successful successful} results. */
    <T> Stream<T> all(Function<AdminAreas, T> operation) {
        return successful(each(operation)).stream().map(Part::value);
    }

    <T> T merged(Function<AdminAreas, T> operation, BinaryOperator<T> merge) {
        return all(operation).reduce(merge).orElseThrow();
    }

    <T> Stream<T> items(Function<AdminAreas, List<T>> operation) {
        return all(operation).flatMap(List::stream);
    }

    /** Like {@link #all}, for the counts of a plan, which must not leave out an unreachable shard. */
    <T> List<Part<T>> complete(Function<AdminAreas, T> operation) {
        List<Part<T>> parts = each(operation);
        for (Part<T> part : parts) {
            if (part.isUnreachable()) {
                throw part.failure();
            }
        }
        return successful(parts);
    }

    /** Rejects a change that concerns these shards before any of them stores it, unless all of them respond. */
    public void requireReachable(List<ShardHandle> targets) {
        if (targets.size() > 1) {
            // Any cheap read will do, because a rejection is a response too.
            requireResponses(each(targets, (shard, admin) -> admin.topics().settings(AuditAdmin.TOPIC)));
        }
    }

    /** The rejection has the kind {@code BUSY}, because {@code UNAVAILABLE} would leave the outcome open. */
    static void requireResponses(List<? extends Part<?>> parts) {
        for (Part<?> part : parts) {
            if (part.isUnreachable()) {
                throw new AdminException(
                        AdminException.Kind.BUSY,
                        AdminException.SHARD_UNREACHABLE,
                        part.failure().detail() + "; nothing was changed, since the request needs every shard");
            }
        }
    }

    /** Changes what each shard has of its own, such as messages or offsets, and merges the results. */
    <T> T broadcast(Function<AdminAreas, T> change, BinaryOperator<T> merge) {
        return applyEverywhere(change).stream().map(Part::value).reduce(merge).orElseThrow();
    }

    /** Like {@link #broadcast(Function, BinaryOperator)}, for some shards that each get arguments of their own. */
    <T> Stream<T> broadcast(List<ShardHandle> targets, BiFunction<ShardHandle, AdminAreas, T> change) {
        requireReachable(targets);
        List<Part<T>> parts = each(targets, change);
        requireApplied(parts);
        return parts.stream().filter(Part::isSuccess).map(Part::value);
    }

    void broadcast(Consumer<AdminAreas> change) {
        var _ = applyEverywhere(admin -> {
            change.accept(admin);
            return true;
        });
    }

    private <T> List<Part<T>> applyEverywhere(Function<AdminAreas, T> change) {
        requireReachable(shards);
        List<Part<T>> parts = each(change);
        requireApplied(parts);
        return successful(parts);
    }

    /**
     * Throws if any shard failed to apply the change. A shard that lacks the resource has nothing to change, so it
     * does not count as failed.
     */
    private static <T> void requireApplied(List<Part<T>> parts) {
        String applied = parts.stream()
                .filter(Part::isSuccess)
                .map(part -> part.shard.brokerName())
                .collect(Collectors.joining(", "));
        for (Part<T> part : parts) {
            if (!part.isSuccess() && !part.isNotFound()) {
                AdminException failure = part.failure();
                String name = part.shard.brokerName() + ": ";
                throw applied.isEmpty()
                        ? failure
                        : new AdminException(
                                failure.kind(),
                                AdminException.PARTLY_DONE,
                                (failure.detail().startsWith(name) ? "" : name) + failure.detail() + " (applied by "
                                        + applied + ")");
            }
        }
    }

    /** Returns the error for a single-shard operation whose request does not name the shard. */
    AdminException shardRequired() {
        return AdminException.invalid("broker: missing (expected: one of "
                + shards.stream().map(ShardHandle::brokerName).collect(Collectors.joining(", ")) + ")");
    }
}
