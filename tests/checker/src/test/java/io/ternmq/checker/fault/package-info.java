/** Faults and operators' procedures, drawn from a seed. They know nothing of workloads or rules. */
package io.ternmq.checker.fault;
