/** The requests that nodes exchange only until an upgrade is finalized. */
@NullMarked
package io.ternmq.node.legacy;

import org.jspecify.annotations.NullMarked;
