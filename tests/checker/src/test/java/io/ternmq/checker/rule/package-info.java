/** The guarantees of {@code docs/learn/concepts.md}, as pure functions of a history. Start at {@code Rule}. */
package io.ternmq.checker.rule;
