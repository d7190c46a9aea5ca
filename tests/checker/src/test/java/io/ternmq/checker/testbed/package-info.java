/** The systems under test, as real processes on simulated machines, and the procedures of their operators. */
package io.ternmq.checker.testbed;
