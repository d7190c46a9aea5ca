package io.ternmq.protocol.limit;

/**
 * The bytes that one holder, such as a connection, has charged to one category of the memory budget. Not thread-safe.
 */
public final class Charge {
    private final MemoryAccount account;
    private final MemoryUse use;
    private long bytes;

    Charge(MemoryAccount account, MemoryUse use) {
        this.account = account;
        this.use = use;
    }

    public long bytes() {
        return bytes;
    }

    /** Charges the bytes if they fit, and returns whether they did. */
    public boolean tryAdd(long moreBytes) {
        return tryAdd(Owner.SERVER, moreBytes);
    }

    /** Charges the bytes if the budget {@linkplain MemoryAccount#admits admits} them, and returns whether it did. */
    public boolean tryAdd(Owner owner, long moreBytes) {
        boolean fits = account.tryCharge(use, owner, moreBytes);
        if (fits) {
            bytes += moreBytes;
        }
        return fits;
    }

    /** Charges the bytes unconditionally; a negative number releases. */
    public void add(long moreBytes) {
        resize(bytes + moreBytes);
    }

    /** Sets the charge unconditionally; 0 releases everything. */
    public void resize(long newBytes) {
        if (newBytes != bytes) {
            account.charge(use, newBytes - bytes);
            bytes = newBytes;
        }
    }
}
