/** Applications that use a queue and record what they see. They know nothing of faults. Start at {@code Application}. */
package io.ternmq.checker.workload;
