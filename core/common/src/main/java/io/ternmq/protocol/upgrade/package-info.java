/** The feature level, which gates every new format. */
@NullMarked
package io.ternmq.protocol.upgrade;

import org.jspecify.annotations.NullMarked;
