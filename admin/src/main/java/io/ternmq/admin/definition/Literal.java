package io.ternmq.admin.definition;

/**
 * JSON text in a document's tree: a number or a boolean as it was typed, or a whole message body. The tree's other values
 * are maps, lists, strings and null.
 */
public record Literal(String json) {}
