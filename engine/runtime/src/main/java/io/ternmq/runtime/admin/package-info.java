/**
 * The public {@link io.ternmq.Admin} as a translation of an engine's {@link io.ternmq.admin.ServerAdmin}. Start at
 * {@link io.ternmq.runtime.admin.TranslatedAdmin}.
 */
@NullMarked
package io.ternmq.runtime.admin;

import org.jspecify.annotations.NullMarked;
