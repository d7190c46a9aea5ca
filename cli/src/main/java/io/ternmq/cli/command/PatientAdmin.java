package io.ternmq.cli.command;

import io.ternmq.BusyException;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminCall;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Capability;
import io.ternmq.admin.ForwardingAdmin;
import io.ternmq.admin.ServerAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** Repeats an operation that the server rejects as busy, and therefore has not executed, for a limited time. */
final class PatientAdmin extends ForwardingAdmin implements ServerAdmin {
    private static final long PAUSE_NS = 200_000_000;

    private final ServerAdmin server;
    private final Duration patience;
    private final NanoClock clock;

    PatientAdmin(ServerAdmin server, Duration patience, NanoClock clock) {
        this.server = server;
        this.patience = patience;
        this.clock = clock;
    }

    @Override
    protected @Nullable Object invoke(AdminCall call) {
        return repeating(() -> call.applyTo(server));
    }

    private <T extends @Nullable Object> T repeating(Supplier<T> operation) {
        long deadlineNs = clock.nanoTime() + patience.toNanos();
        while (true) {
            try {
                return operation.get();
            } catch (AdminException | BusyException rejection) {
                if (!isBusy(rejection)
                        || clock.nanoTime() - deadlineNs >= 0
                        || Thread.currentThread().isInterrupted()) {
                    throw rejection;
                }
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    private static boolean isBusy(RuntimeException rejection) {
        return !(rejection instanceof AdminException admin)
                || (admin.kind() == AdminException.Kind.BUSY && admin.code().equals("busy"));
    }

    @Override
    public Set<Capability> capabilities() {
        return repeating(server::capabilities);
    }

    @Override
    public List<String> shards() {
        return repeating(server::shards);
    }

    @Override
    public AdminAreas shard(String broker) {
        AdminAreas shard = server.shard(broker);
        return new ForwardingAdmin() {
            @Override
            protected @Nullable Object invoke(AdminCall call) {
                return repeating(() -> call.applyTo(shard));
            }
        };
    }

    @Override
    public List<String> missingShards() {
        return server.missingShards();
    }
}
