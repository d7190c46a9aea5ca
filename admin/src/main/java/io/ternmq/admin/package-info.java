/** The typed administration interface and its records. */
@NullMarked
package io.ternmq.admin;

import org.jspecify.annotations.NullMarked;
