/** What people write in arguments and files: sizes, durations, misspelt words and secrets. The server's settings use it too. */
@NullMarked
package io.ternmq.cli.text;

import org.jspecify.annotations.NullMarked;
