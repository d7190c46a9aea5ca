package io.ternmq.node.admin.local;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.problem.ProblemList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The problems that only a look at a disk can find, such as low space or an expiring certificate. While the disk hangs,
 * they stay as they were last found, and the stall joins them. Thread-safe.
 */
public final class FileProblems implements Supplier<List<HealthProblem>> {
    /** The list that asks this one logs the changes. */
    private static final ProblemList.Listener SILENT = new ProblemList.Listener() {
        @Override
        public void onBegin(HealthProblem problem) {}

        @Override
        public void onEnd(HealthProblem problem) {}
    };

    private final ProblemList sources;
    private final DiskQuery<List<HealthProblem>> query;
    private final StallWatch stall;
    private volatile @Nullable List<HealthProblem> lastFound;

    public FileProblems(EpochClock clock) {
        this.sources = new ProblemList(clock::time, SILENT);
        this.query = new DiskQuery<>(this::find);
        this.stall = new StallWatch("", "a check of the node's files", query::running, clock);
    }

    public void watch(Supplier<List<HealthProblem>> source) {
        sources.watch(source);
    }

    private List<HealthProblem> find() {
        List<HealthProblem> found = sources.current();
        lastFound = found;
        return found;
    }

    @Override
    public List<HealthProblem> get() {
        // The first query loads many classes, and there is no earlier result to stand in for it.
        return query.get(lastFound == null ? StallWatch.STALLED_MS_MIN : DiskQuery.WAIT_MS)
                .orElseGet(() -> {
                    List<HealthProblem> earlier = lastFound;
                    return Merges.concat(
                            earlier == null ? List.of() : earlier,
                            stall.check().stream().toList());
                });
    }
}
