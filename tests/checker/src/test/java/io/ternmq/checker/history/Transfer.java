package io.ternmq.checker.history;

import java.util.List;
import java.util.Random;

/** Moves money between two accounts, which may be overdrawn. It follows from the id of its message. */
public record Transfer(String from, String to, long amount) {
    public static final int ACCOUNTS = 16;
    public static final long OPENING_BALANCE = 10_000;

    public static Transfer of(String id) {
        var random = new Random(id.hashCode() * 0x9E3779B97F4A7C15L);
        int from = random.nextInt(ACCOUNTS);
        int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        return new Transfer("account-" + from, "account-" + to, random.nextInt(1, 1_000));
    }

    public List<String> accounts() {
        return List.of(from, to);
    }

    /** @param account one of its two */
    public long changeOf(String account) {
        return account.equals(from) ? -amount : amount;
    }
}
