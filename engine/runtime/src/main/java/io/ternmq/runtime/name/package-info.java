/** Converts between the names that applications use and the stored names that engines use. */
@NullMarked
package io.ternmq.runtime.name;

import org.jspecify.annotations.NullMarked;
