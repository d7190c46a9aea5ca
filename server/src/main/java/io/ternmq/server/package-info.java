/**
 * The server process: its settings, and the startup and shutdown order.
 * <pre>
 *   defaults &lt; --config FILE &lt; --set key=value &lt; flags
 *        └──────────┬───────────────┘
 *             SettingsReader ──► Settings ──► TernServer.start ──► shard ──► listeners ──► ready
 *                                                             ◄── close: listeners ◄── shard
 * </pre>
 * Start at {@link io.ternmq.server.TernServer}; {@link io.ternmq.server.ServerSetting} defines all settings.
 */
@NullMarked
package io.ternmq.server;

import org.jspecify.annotations.NullMarked;
