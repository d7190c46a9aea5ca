package io.ternmq.broker.memory;

/** The bytes that one owner, such as a connection, has charged for one use. One thread at a time. */
public final class Charge {
    private final MemoryAccount account;
    private final MemoryUse use;
    private long bytes;

    Charge(MemoryAccount account, MemoryUse use) {
        this.account = account;
        this.use = use;
    }

    /** @return the bytes charged */
    public long bytes() {
        return bytes;
    }

    /** @return whether that many more bytes fit and were charged */
    public boolean tryAdd(long moreBytes) {
        boolean fits = account.tryCharge(use, moreBytes);
        if (fits) {
            bytes += moreBytes;
        }
        return fits;
    }

    /** Charges that many more bytes, whether they fit or not; a negative number releases. */
    public void add(long moreBytes) {
        resize(bytes + moreBytes);
    }

    /** Sets the bytes charged, whether they fit or not; 0 releases everything. */
    public void resize(long newBytes) {
        if (newBytes != bytes) {
            account.charge(use, newBytes - bytes);
            bytes = newBytes;
        }
    }
}
