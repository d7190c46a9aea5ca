package io.ternmq.kafka.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.codec.MalformedRequestException;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.admin.AdminCaller;
import io.ternmq.node.admin.AdminEntry;
import io.ternmq.protocol.access.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the parts of a request on the admin threads, with the client's rights. They run one after the other, so that a
 * long request neither occupies those threads nor outlives its connection. Thread-safe.
 */
public final class PartRunner {
    /** The topics, partitions or resources that one request may name. The connection of a larger one is closed. */
    static final int PARTS_MAX = LimitKind.followHeap(8 << 10, 10_000, 200_000);

    private final AdminEntry entry;

    public PartRunner(AdminEntry entry) {
        this.entry = entry;
    }

    /** The work for each part of a request. */
    public interface Work<P, R> {
        /** Runs on an admin thread, and may throw {@link AdminRejection} or {@link AdminException}. */
        R run(ServerAdmin admin, AdminCaller caller, P part);
    }

    /**
     * @param ifInvalid the error for a part that the server rejects as invalid
     * @param completion gets the results in the order of the parts, on the client's event loop
     */
    public <P, R> void run(
            KafkaConnection client,
            List<P> parts,
            Work<P, R> work,
            KafkaError ifInvalid,
            BiFunction<P, AdminRejection, R> rejected,
            Consumer<List<R>> completion) {
        checkCount(parts);
        AdminEntry.Series series = entry.newSeries();
        List<Result<R>> results = new ArrayList<>();
        new Runnable() {
            @Override
            public void run() {
                if (results.size() == parts.size()) {
                    var _ = series.finish()
                            .whenComplete((done, failure) ->
                                    client.callerLoop().execute(() -> client.guard(() -> complete(failure))));
                } else if (client.isOpen()) {
                    P part = parts.get(results.size());
                    var _ = submit(series, client, part, work, ifInvalid, rejected)
                            .thenAccept(result -> client.callerLoop().execute(() -> {
                                results.add(result);
                                client.guard(this);
                            }));
                }
            }

            // The failure is that of the wait for the other shards, which applies to every part that has succeeded
            private void complete(@Nullable Throwable failure) {
                List<R> values = new ArrayList<>();
                for (Result<R> result : results) {
                    values.add(
                            failure == null || result.isRejected
                                    ? result.value
                                    : rejected.apply(
                                            parts.get(values.size()),
                                            AdminRejection.of((AdminException) failure, ifInvalid)));
                }
                completion.accept(values);
            }
        }.run();
    }

    private record Result<R>(R value, boolean isRejected) {}

    public static void checkCount(List<?> parts) {
        if (parts.size() > PARTS_MAX) {
            throw new MalformedRequestException("parts of an admin request", parts.size(), "at most " + PARTS_MAX);
        }
    }

    private static <P, R> CompletableFuture<Result<R>> submit(
            AdminEntry.Series series,
            KafkaConnection client,
            P part,
            Work<P, R> work,
            KafkaError ifInvalid,
            BiFunction<P, AdminRejection, R> rejected) {
        Principal principal = client.principal();
        var caller = new AdminCaller(
                principal, client.address(), principal.name().isEmpty() ? "anonymous" : principal.name());
        return series.submit(caller, admin -> {
                    try {
                        return new Result<>(work.run(admin, caller, part), false);
                    } catch (AdminRejection rejection) {
                        return new Result<>(rejected.apply(part, rejection), true);
                    }
                })
                .exceptionally(failure -> new Result<>(
                        rejected.apply(part, AdminRejection.of((AdminException) failure, ifInvalid)), true));
    }
}
