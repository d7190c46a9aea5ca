/** The checks and the support bundle of {@code tern doctor}. */
@NullMarked
package io.ternmq.cli.doctor;

import org.jspecify.annotations.NullMarked;
