package io.ternmq.jdbc.consume;

import io.ternmq.protocol.permit.LedgerText;
import io.ternmq.protocol.permit.PermitLedger;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A group's ledger of permits, as the value of its row in {@code tern_entry}. It has four lines: the format's number,
 * an entry {@code HOLDER PART@EPOCH...;} for each holder that has not retired, and the two of {@link LedgerText}.
 *
 * @param counted the claims whose leases each holder's last report includes, as {@link #claim} names them
 */
record LedgerRow(Map<String, Set<String>> counted, PermitLedger ledger) {

    private static final String FORMAT = "1";
    static final String EMPTY = FORMAT + "\n\n\n";

    static String claim(int part, long epoch) {
        return part + "@" + epoch;
    }

    /** @throws IllegalStateException if the value is malformed */
    static LedgerRow read(String value) {
        String[] lines = value.split("\n", -1);
        if (lines.length != 4 || !lines[0].equals(FORMAT)) {
            throw new IllegalStateException("the stored ledger is unreadable (expected: format " + FORMAT + ")");
        }
        try {
            return new LedgerRow(readCounted(lines[1]), new LedgerText(lines[2], lines[3]).read());
        } catch (NumberFormatException | NoSuchElementException | IndexOutOfBoundsException e) {
            throw new IllegalStateException("the stored ledger is unreadable: " + e, e);
        }
    }

    private static Map<String, Set<String>> readCounted(String line) {
        Map<String, Set<String>> counted = new TreeMap<>();
        for (var entries = new StringTokenizer(line, ";"); entries.hasMoreTokens(); ) {
            var fields = new StringTokenizer(entries.nextToken());
            Set<String> claims = new TreeSet<>();
            counted.put(fields.nextToken(), claims);
            while (fields.hasMoreTokens()) {
                claims.add(fields.nextToken());
            }
        }
        return counted;
    }

    String write() {
        var value = new StringBuilder(FORMAT).append('\n');
        counted.forEach((holder, claims) -> value.append(holder)
                .append(' ')
                .append(String.join(" ", claims))
                .append(';'));
        LedgerText text = LedgerText.of(ledger);
        return value + "\n" + text.holders() + "\n" + text.accounts();
    }

    static boolean haveSameAccounts(String value, String other) {
        return other.endsWith(value.substring(value.lastIndexOf('\n')));
    }
}
