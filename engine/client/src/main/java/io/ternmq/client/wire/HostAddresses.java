package io.ternmq.client.wire;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The order in which a connection tries the addresses of its host's name. Confined to the connection's event loop. */
final class HostAddresses {
    /** The oldest failure is first. DNS may shuffle its answers, so a position in them would mean nothing. */
    private final Set<InetAddress> failed = new LinkedHashSet<>();

    /** Returns the addresses that have not failed, followed by the others. */
    List<InetAddress> inOrder(List<InetAddress> resolved) {
        failed.retainAll(resolved);
        List<InetAddress> ordered = new ArrayList<>(resolved);
        ordered.removeAll(failed);
        ordered.addAll(failed);
        return ordered;
    }

    void onFailed(InetAddress address) {
        failed.remove(address);
        failed.add(address);
    }
}
