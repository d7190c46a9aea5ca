/** The loads of {@code bench/run isolation}: state that grows until a server fails, and records at a steady pace. */
@NullMarked
package io.ternmq.bench.isolation;

import org.jspecify.annotations.NullMarked;
