/**
 * The notation of durations, sizes and times, which is the same in settings, commands, REST and Java, and the encodings
 * of text files.
 */
@NullMarked
package io.ternmq.admin.text;

import org.jspecify.annotations.NullMarked;
