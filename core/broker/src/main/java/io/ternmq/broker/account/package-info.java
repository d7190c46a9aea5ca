/**
 * Authentication and authorization: users, their permissions and their credentials.
 * <pre>
 *   adapter:    Authentication.signedBy / login / byToken / anonymous  ──► Principal  ──► Client.principal()
 *   broker API: client.principal().requireSend(topic), requireReceive(topic, group), requireRead(), …
 * </pre>
 *
 * <p>The broker API checks permissions where it creates a command, so a protocol adapter only has to authenticate its
 * client. While no user exists and access control is not required, every client may do everything, like
 * {@link io.ternmq.protocol.access.Principal#OWNER}. Once the first user exists, all adapters reject unauthenticated
 * clients.
 *
 * <p>Users are stored as settings in the log, so every node of a cluster has them. Change them through
 * {@link io.ternmq.broker.admin.AdminService#accounts()}.
 */
@NullMarked
package io.ternmq.broker.account;

import org.jspecify.annotations.NullMarked;
