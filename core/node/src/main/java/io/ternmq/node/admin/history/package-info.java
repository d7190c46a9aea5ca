/**
 * The history of the key metrics, for charts without Grafana. Start at {@link io.ternmq.node.admin.history.History}. Metrics
 * are not broker state, so they are stored in separate files instead of the log. The files may be deleted while the
 * server is stopped.
 * <pre>
 *   history/hour/    a row every 10 s,  a file every 10 min
 *   history/month/   a row every 5 min, a file per day
 * </pre>
 */
@NullMarked
package io.ternmq.node.admin.history;

import org.jspecify.annotations.NullMarked;
