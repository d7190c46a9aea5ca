package io.ternmq.jdbc.sql;

import java.util.List;

/**
 * Identifies a row of {@code tern_waiting} from one statement to the next. Its number alone does not, because a standby
 * that lacks the last commits gives their numbers to other rows once it is promoted.
 *
 * <p>The server's identity would not do instead, because a pool or proxy hides reconnects, and a restore keeps it.
 *
 * @param stamp the row's value of {@link Dialect#waitingStamp}
 */
public record WaitingKey(long seq, long stamp) {

    public static long[] seqs(List<WaitingKey> keys) {
        return keys.stream().mapToLong(WaitingKey::seq).toArray();
    }
}
