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
        List<R> results = new ArrayList<>();
        new Runnable() {
            @Override
            public void run() {
                if (results.size() == parts.size()) {
                    completion.accept(results);
                } else if (client.isOpen()) {
                    P part = parts.get(results.size());
                    var unused = submit(client, part, work, ifInvalid, rejected)
                            .thenAccept(result -> client.callerLoop().execute(() -> {
                                results.add(result);
                                client.guard(this);
                            }));
                }
            }
        }.run();
    }

    public static void checkCount(List<?> parts) {
        if (parts.size() > PARTS_MAX) {
            throw new MalformedRequestException("parts of an admin request", parts.size(), "at most " + PARTS_MAX);
        }
    }

    private <P, R> CompletableFuture<R> submit(
            KafkaConnection client,
            P part,
            Work<P, R> work,
            KafkaError ifInvalid,
            BiFunction<P, AdminRejection, R> rejected) {
        Principal principal = client.principal();
        var caller = new AdminCaller(
                principal, client.address(), principal.name().isEmpty() ? "anonymous" : principal.name());
        return entry.submit(caller, admin -> {
                    try {
                        return work.run(admin, caller, part);
                    } catch (AdminRejection rejection) {
                        return rejected.apply(part, rejection);
                    }
                })
                .exceptionally(failure -> rejected.apply(part, AdminRejection.of((AdminException) failure, ifInvalid)));
    }
}
