/** The record of a run: what was invoked, when, and with which outcome. All other packages meet only here. */
package io.ternmq.checker.history;
