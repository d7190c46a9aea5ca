package io.ternmq.http.api;

import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.Follower;
import io.ternmq.broker.manage.Desk;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether the server lives, is ready, and is well. */
public final class HealthResource {
    private static final long MIB = 1024 * 1024;

    /** A node of the cluster that is longer silent is away, not busy. */
    private static final long NODE_SILENT_MS = 10_000;

    private static final long NODE_BEHIND_BATCHES = 1_000;

    private final Broker broker;
    private final Path folder;
    private final long reserveBytes;
    private final boolean isReached;

    /**
     * @param folder of the data
     * @param reserveBytes with less space than that on its disk messages are refused
     * @param isReached whether other machines can connect
     */
    public HealthResource(Broker broker, Path folder, long reserveBytes, boolean isReached) {
        this.broker = broker;
        this.folder = folder;
        this.reserveBytes = reserveBytes;
        this.isReached = isReached;
    }

    /** How it is. */
    public enum Status {
        /** All is well. */
        UP,
        /** It answers, and something needs attention. */
        DEGRADED,
        /** It cannot do its work. */
        DOWN
    }

    /**
     * How the server is.
     *
     * @param status in a word
     * @param reasons why it is not up; what to do about each
     */
    public record Health(Status status, List<String> reasons) {}

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(
                Operation.get("/health/live", "Answers 200 while the process answers at all.")
                        .needs(Needed.NOTHING) // probes have no login
                        .answers(Shape.of(Health.class), call -> call.json(new Health(Status.UP, List.of()))),
                Operation.get(
                                "/health/ready",
                                "Answers 200 while the server takes requests, 503 when it does not. A full disk or"
                                        + " damage is no reason: consumers are still served.")
                        .needs(Needed.NOTHING) // probes have no login
                        .answers(Shape.of(Health.class), this::ready),
                Operation.get("/health", "As /health/ready.")
                        .needs(Needed.NOTHING) // probes have no login
                        .answers(Shape.of(Health.class), this::ready),
                Operation.get(Call.BASE + "/health", "How the server is, with all reasons why it is not well.")
                        .answers(Shape.of(Health.class), this::details));
    }

    private void ready(Call call) {
        String stopped = broker.figures().stoppedReason();
        call.json(stopped == null ? 200 : 503, new Health(stopped == null ? Status.UP : Status.DOWN, List.of()));
    }

    private void details(Call call) {
        call.ask(this::health, health -> {
            String open = openness();
            Health all = open == null || health.status == Status.DOWN
                    ? health
                    : new Health(
                            Status.DEGRADED,
                            Stream.concat(health.reasons.stream(), Stream.of(open))
                                    .toList());
            call.json(all.status == Status.DOWN ? 503 : 200, all);
        });
    }

    /** @return that other machines can do everything here, and what ends it; null when they cannot */
    @Nullable
    String openness() {
        return isReached && !broker.authentication().isRequired()
                ? "no users: whoever reaches a RocketMQ port may do everything; 'tern user create admin --role admin --save"
                        + " admin.credentials' closes it"
                : null;
    }

    /** @return how the server is now */
    Health health(Desk desk) {
        return health(desk.condition().figures());
    }

    private Health health(ShardFigures figures) {
        List<String> reasons = new ArrayList<>();
        if (figures.stoppedReason() != null) {
            reasons.add("stopped: " + figures.stoppedReason() + "; restart the server to recover");
            return new Health(Status.DOWN, reasons);
        }
        String readOnly = broker.readOnlyReason();
        if (readOnly != null) {
            reasons.add("read-only: " + readOnly + "; log.accept-damage=true lets it write again");
        }
        String disk = diskProblem();
        if (disk != null) {
            reasons.add(disk);
        }
        if (figures.damageCount() > 0) {
            reasons.add("damage: " + figures.damageCount()
                    + " places of the log cannot be read; the server's log names them");
        }
        for (Follower node : broker.followers()) {
            String problem = problem(node);
            if (problem != null) {
                reasons.add(problem);
            }
        }
        Optional.ofNullable(broker.authentication().keyProblem()).ifPresent(reasons::add);
        if (broker.firstShard().isEmpty()) {
            Optional.ofNullable(broker.authentication().keyProblemOfOtherNodes())
                    .ifPresent(reasons::add);
        }
        long aheadMs = broker.timeAheadMs();
        if (aheadMs > 1_000) {
            reasons.add("clock: it is " + aheadMs + " ms behind the time of the log; it was set back");
        }
        return new Health(reasons.isEmpty() ? Status.UP : Status.DEGRADED, reasons);
    }

    private static @Nullable String problem(Follower node) {
        if (node.silentMs() > NODE_SILENT_MS) {
            return "cluster: the node " + node.address() + " was not heard of for "
                    + TimeUnit.MILLISECONDS.toSeconds(node.silentMs()) + " s; start it again, or replace it";
        }
        return node.behind() > NODE_BEHIND_BATCHES
                ? "cluster: the node " + node.address() + " lacks " + node.behind()
                        + " batches; if that does not become less, its disk or network is too slow"
                : null;
    }

    private @Nullable String diskProblem() {
        try {
            long freeBytes = Files.getFileStore(folder).getUsableSpace();
            if (freeBytes < reserveBytes) {
                return "disk full: " + freeBytes / MIB + " MiB free (expected: at least " + reserveBytes / MIB
                        + "); messages are refused until there is room";
            }
            return freeBytes < 2 * reserveBytes
                    ? "disk nearly full: " + freeBytes / MIB + " MiB free; messages are refused below "
                            + reserveBytes / MIB
                    : null;
        } catch (IOException e) {
            return "disk: " + folder + " cannot be looked at: " + e.getMessage();
        }
    }
}
