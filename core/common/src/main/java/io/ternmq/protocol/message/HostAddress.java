package io.ternmq.protocol.message;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** An IP address of 4 or 16 bytes with a port, as stored in records and message ids. Immutable. */
public final class HostAddress {
    private static final int IPV4_BYTES = 4;
    private static final int IPV6_BYTES = 16;

    private final byte[] address;
    private final int port;
    /** The encoding of an IPv4 address and its port; 0 for IPv6. */
    private final long encodedIpv4;

    private HostAddress(byte[] address, int port) {
        this.address = address;
        this.port = port;
        this.encodedIpv4 = isIpv6()
                ? 0
                : ((long) ByteBuffer.wrap(address).getInt() << Integer.SIZE) | Integer.toUnsignedLong(port);
    }

    /**
     * @param address 4 or 16 bytes in network order; copied
     * @param port any int, since clients send arbitrary values
     */
    public static HostAddress of(byte[] address, int port) {
        if (address.length != IPV4_BYTES && address.length != IPV6_BYTES) {
            throw new IllegalArgumentException("address: " + address.length + " bytes (expected: 4 or 16)");
        }
        return new HostAddress(address.clone(), port);
    }

    public static HostAddress of(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        if (ip == null) {
            throw new IllegalArgumentException("address: " + address + " (expected: a resolved address)");
        }
        return new HostAddress(ip.getAddress(), address.getPort());
    }

    static HostAddress read(DirectBuffer buffer, int index, int hostBytes) {
        byte[] address = new byte[hostBytes - Integer.BYTES];
        buffer.getBytes(index, address);
        return new HostAddress(address, buffer.getInt(index + address.length, ByteOrder.BIG_ENDIAN));
    }

    /** Returns the encoded size: 8 bytes, or 20 for IPv6. */
    public int encodedLength() {
        return address.length + Integer.BYTES;
    }

    /** Writes the address and port, and returns {@link #encodedLength}. */
    public int encode(MutableDirectBuffer dst, int index) {
        if (isIpv6()) {
            dst.putBytes(index, address);
            dst.putInt(index + address.length, port, ByteOrder.BIG_ENDIAN);
        } else {
            dst.putLong(index, encodedIpv4, ByteOrder.BIG_ENDIAN);
        }
        return encodedLength();
    }

    /** Returns whether this is an IPv4 address that equals the one encoded at the index. */
    boolean isIpv4At(DirectBuffer buffer, int index, int hostBytes) {
        return hostBytes == Long.BYTES && !isIpv6() && buffer.getLong(index, ByteOrder.BIG_ENDIAN) == encodedIpv4;
    }

    public boolean isIpv6() {
        return address.length == IPV6_BYTES;
    }

    public int port() {
        return port;
    }

    public HostAddress withoutPort() {
        return port == 0 ? this : new HostAddress(address, 0);
    }

    public InetSocketAddress toSocketAddress() {
        return new InetSocketAddress(ip(), port);
    }

    private InetAddress ip() {
        try {
            return InetAddress.getByAddress(address);
        } catch (UnknownHostException impossible) {
            throw new AssertionError("an address of " + address.length + " bytes", impossible);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HostAddress that && port == that.port && Arrays.equals(address, that.address);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(address) + port;
    }

    /** Returns how to name a client at this address to an operator: by its id, or else by its IP address. */
    public String nameOf(String clientId) {
        return clientId.isEmpty() ? ip().getHostAddress() : clientId;
    }

    /** Returns the {@linkplain #fullNameOf full name} of a client that has logged in, and else the short one. */
    public String nameOf(String user, String clientId) {
        return user.isEmpty() ? nameOf(clientId) : fullNameOf(user, clientId);
    }

    /** Returns a name such as {@code shop at 10.0.0.7 (rdkafka)}, without the parts that are empty. */
    public String fullNameOf(String user, String clientId) {
        return (user.isEmpty() ? "" : user + " at ")
                + ip().getHostAddress()
                + (clientId.isEmpty() ? "" : " (" + clientId + ")");
    }

    /** Returns a string such as {@code 10.0.0.1:10911}. */
    @Override
    public String toString() {
        String ip = ip().getHostAddress();
        return (isIpv6() ? "[" + ip + "]" : ip) + ":" + port;
    }
}
