package io.ternmq.protocol.permit;

import io.ternmq.protocol.permit.KeyAccount.Share;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;

/**
 * The stored form of a ledger: two lines, each of entries that end with a semicolon. Numbers are in base 36.
 * <pre>
 *   holders:   NAME SEQUENCE TIME_MS;
 *   accounts:  KEY TOKEN_NS FULL_NS SHARE...;
 *   a share:   HOLDER_INDEX PERMITS TOKENS TURN_MS HAS_USED_TURN      PERMITS and TOKENS: HELD NEEDED WANTED
 * </pre>
 * A holder's name must not contain a semicolon or white space.
 */
public record LedgerText(String holders, String accounts) {

    private static final int RADIX = 36;

    public static LedgerText of(PermitLedger ledger) {
        var holders = new StringBuilder();
        ledger.holders.forEach((name, last) -> {
            append(holders.append(name), last.sequence(), last.timeMs());
            holders.append(';');
        });
        List<String> names = List.copyOf(ledger.holders.keySet());
        var accounts = new StringBuilder();
        ledger.accounts.forEach((key, account) -> {
            append(accounts.append(Long.toString(key, RADIX)), account.tokenNs, account.fullNs);
            for (Share share : account.shares) {
                append(accounts, names.indexOf(share.holder));
                append(accounts, share.permits.held(), share.permits.needed(), share.permits.wanted());
                append(accounts, share.tokens.held(), share.tokens.needed(), share.tokens.wanted());
                append(accounts, share.turnMs, share.hasUsedTurn ? 1 : 0);
            }
            accounts.append(';');
        });
        return new LedgerText(holders.toString(), accounts.toString());
    }

    private static void append(StringBuilder text, long... numbers) {
        for (long number : numbers) {
            text.append(' ').append(Long.toString(number, RADIX));
        }
    }

    public PermitLedger read() {
        var ledger = new PermitLedger(0);
        List<String> names = new ArrayList<>();
        for (var entries = new StringTokenizer(holders, ";"); entries.hasMoreTokens(); ) {
            var fields = new StringTokenizer(entries.nextToken());
            String name = fields.nextToken();
            names.add(name);
            ledger.holders.put(name, new PermitLedger.LastReport(number(fields), number(fields)));
        }
        for (var entries = new StringTokenizer(accounts, ";"); entries.hasMoreTokens(); ) {
            var fields = new StringTokenizer(entries.nextToken());
            ledger.accounts.put(number(fields), account(fields, names));
        }
        return ledger;
    }

    private static KeyAccount account(StringTokenizer fields, List<String> names) {
        var account = new KeyAccount(number(fields), number(fields));
        while (fields.hasMoreTokens()) {
            var share = new Share(names.get((int) number(fields)));
            share.permits = demand(fields);
            share.tokens = demand(fields);
            share.turnMs = number(fields);
            share.hasUsedTurn = number(fields) == 1;
            account.shares.add(share);
        }
        return account;
    }

    private static PermitDemand demand(StringTokenizer fields) {
        return new PermitDemand((int) number(fields), (int) number(fields), (int) number(fields));
    }

    private static long number(StringTokenizer fields) {
        return Long.parseLong(fields.nextToken(), RADIX);
    }
}
