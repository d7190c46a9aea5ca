/**
 * The one list of problems, for every engine.
 *
 * <pre>
 *   the part that knows a condition        ProblemList              HealthRules
 *   (a shard, a Limit, NodeRules, …)  -->  adds the begin time, -->  merges lists, and derives the health,
 *   creates a problem of a ProblemKind     logs begin and end        the metrics and the older views
 * </pre>
 *
 * Health, {@code tern doctor}, the console and alerts only show the result. They decide nothing themselves.
 */
@NullMarked
package io.ternmq.admin.problem;

import org.jspecify.annotations.NullMarked;
