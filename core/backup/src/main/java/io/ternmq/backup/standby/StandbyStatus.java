package io.ternmq.backup.standby;

import io.ternmq.admin.HealthProblem;
import java.util.List;
import java.util.stream.Stream;

/**
 * What an operator sees of a standby.
 *
 * @param state {@code empty}, {@code seeding}, {@code catching-up}, {@code following}, {@code spare}, {@code stalled} or
 *     {@code promoting}
 * @param dataTimeMs the log time of the newest entry; 0 without a copy
 * @param lagMs a promotion loses at most the sends of this time
 */
public record StandbyStatus(String source, String state, long dataTimeMs, long lagMs, List<HealthProblem> problems) {
    /** A promotion would succeed. */
    static final String FOLLOWING = "following";
    /** Like {@link #FOLLOWING}, but another standby has the right to replace a site that is lost. */
    static final String SPARE = "spare";

    public boolean isHealthy() {
        return problems.isEmpty() && isCurrent(state);
    }

    /** Returns whether a standby in this state has all that its source has. */
    public static boolean isCurrent(String state) {
        return state.equals(FOLLOWING) || state.equals(SPARE);
    }

    public StandbyStatus with(List<HealthProblem> others) {
        return new StandbyStatus(
                source,
                state,
                dataTimeMs,
                lagMs,
                Stream.concat(problems.stream(), others.stream()).toList());
    }
}
