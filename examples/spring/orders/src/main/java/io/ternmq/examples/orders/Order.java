package io.ternmq.examples.orders;

/**
 * A customer's order.
 *
 * @param id the order id
 * @param books the number of books
 */
public record Order(String id, int books) {}
