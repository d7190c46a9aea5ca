package io.ternmq.examples.library;

import org.springframework.modulith.events.Externalized;

/**
 * An event for the topic {@code loans}. The events of one reader stay in order.
 *
 * @param reader the borrower
 * @param title the book
 */
@Externalized("loans::#{reader()}")
public record BookLent(String reader, String title) {}
