package io.ternmq.admin;

/**
 * A user's quota, and how much of it is in use.
 *
 * @param user a user's name, or {@link Quota#DEFAULT_USER}
 * @param own the limits that are set for this user
 * @param limits the limits that apply, which include the default ones; null where the user is unlimited
 * @param used about a second old, with rates over a few seconds; null where the use is not measured
 */
public record QuotaView(String user, Quota own, Quota limits, Quota used) {}
