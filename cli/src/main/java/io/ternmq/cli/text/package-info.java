/**
 * Reads the text that users write in arguments and files: parses sizes and durations, suggests corrections for
 * misspelt words, and handles files with secrets. The server's settings also use this package.
 */
@NullMarked
package io.ternmq.cli.text;

import org.jspecify.annotations.NullMarked;
