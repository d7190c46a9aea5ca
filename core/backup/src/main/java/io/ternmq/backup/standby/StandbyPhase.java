package io.ternmq.backup.standby;

/**
 * What a standby is doing. {@link SiteFollower} makes the transitions of the first five phases, and {@link Promotion} those
 * of the next four, during which rounds are still applied.
 *
 * <pre>
 *   start        → EMPTY        without a copy
 *                → CATCHING_UP  with one
 *   EMPTY, GAP   → SEEDING      the source has a backup that is later than the copy
 *   SEEDING      → CATCHING_UP  the new copy has replaced the old one
 *                → EMPTY, GAP   the seed has failed
 *   CATCHING_UP  → FOLLOWING    the copy has the last round
 *   GAP          → FOLLOWING    the same, because the missing round is back
 *   FOLLOWING    → CATCHING_UP  a request has failed
 *   CATCHING_UP,
 *   FOLLOWING    → GAP          the rounds do not continue the copy, or the site has another history
 *
 *   any of these → CHECKING     an operator asks for a promotion
 *   CHECKING     → FENCING      nothing that the standby can see would fail the promotion
 *   FENCING      → DRAINING     the fence is delivered, and has won
 *                → FENCING      it has lost, and a forced promotion fences the winner
 *                → PROMOTED     the fence cannot be delivered, and the site is lost or the promotion is forced
 *   DRAINING     → PROMOTED     the site's last round has come
 *                → CONFIRMING   the site is silent
 *   CONFIRMING   → PROMOTED     the fence has still won when it is read again
 *                → FENCING      it has not, and a forced promotion fences the winner
 *   these four   → the first five, if the promotion is rejected
 *
 *   any          → CLOSED
 * </pre>
 */
public enum StandbyPhase {
    EMPTY,
    SEEDING,
    CATCHING_UP,
    FOLLOWING,
    GAP,
    CHECKING,
    FENCING,
    DRAINING,
    CONFIRMING,
    PROMOTED,
    CLOSED
}
