package io.ternmq.protocol.limit;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.problem.ProblemList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Logs the begin and the end of each problem, under the logger {@code io.ternmq.problems}. */
public final class ProblemLog implements ProblemList.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("io.ternmq.problems");

    @Override
    public void onBegin(HealthProblem problem) {
        Level level = switch (problem.severity()) {
            case CRITICAL -> Level.ERROR;
            case WARNING -> Level.WARN;
            case NOTICE -> Level.INFO;
        };
        LOG.atLevel(level).log("Problem {} began: {}", problem.kind(), NameEscaping.unescape(problem.text()));
    }

    @Override
    public void onEnd(HealthProblem problem) {
        LOG.info("Problem {} ended. It was: {}", problem.kind(), NameEscaping.unescape(problem.detail()));
    }
}
