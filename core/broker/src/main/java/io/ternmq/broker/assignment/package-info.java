/**
 * Server-side queue assignment: which queues of a topic a consumer gets, and whether it pulls by offset or receives by
 * lease. Start at {@link io.ternmq.broker.assignment.Assignments}.
 */
@NullMarked
package io.ternmq.broker.assignment;

import org.jspecify.annotations.NullMarked;
