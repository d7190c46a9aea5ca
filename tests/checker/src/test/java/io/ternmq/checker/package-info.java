/**
 * Checks TernMQ's guarantees under random faults; see {@code docs/internals/checker.md}.
 *
 * <pre>
 *   workload (real clients) --&gt; history --&gt; rule
 *        |
 *   target (real processes) &lt;-- fault (from a seed)
 * </pre>
 *
 * {@code Run} joins the parts for one {@code Scenario}, inside a {@code Sandbox}.
 */
package io.ternmq.checker;
