package io.ternmq.checker.testbed;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The firewall between the loopback addresses of the machines. Thread-safe. */
public final class Network {
    private static final String RESET = "tcp flags & rst == 0 reject with tcp reset";

    private final List<Link> rules = new ArrayList<>();
    private final Recorder recorder;

    private record Link(Machine source, Machine destination, String action) {
        String rule() {
            return "ip saddr " + anyAlias(source) + " ip daddr " + anyAlias(destination) + " " + action;
        }

        private static String anyAlias(Machine machine) {
            return "& 255.0.0.255 == " + machine.address();
        }
    }

    /** A change to the network that can be undone. */
    public interface Cut {
        void heal();
    }

    Network(Recorder recorder) {
        this.recorder = recorder;
        Shell.run("ip", "link", "set", "lo", "up");
        Shell.run(
                "nft",
                "table ip run { chain input { type filter hook input priority 0; };"
                        + " chain abandoned { type filter hook input priority -1; };"
                        + " chain aliases { type nat hook output priority -99; };"
                        + " chain output { type nat hook output priority -100; }; }");
    }

    /** Drops the packets from the sources to the destinations, but not those in the other direction. */
    public Cut drop(Collection<Machine> sources, Collection<Machine> destinations) {
        return add(links(sources, destinations, "drop"));
    }

    /** Drops the packets between the two sides. */
    public Cut separate(Collection<Machine> side, Collection<Machine> otherSide) {
        List<Link> both = links(side, otherSide, "drop");
        both.addAll(links(otherSide, side, "drop"));
        return add(both);
    }

    /** Resets each connection between the two sides at its next packet. */
    public Cut reset(Collection<Machine> side, Collection<Machine> otherSide) {
        List<Link> both = links(side, otherSide, RESET);
        both.addAll(links(otherSide, side, RESET));
        return add(both);
    }

    public Cut dropPercent(Collection<Machine> sources, Collection<Machine> destinations, int percent) {
        return add(links(sources, destinations, "numgen random mod 100 < " + percent + " drop"));
    }

    private static List<Link> links(Collection<Machine> sources, Collection<Machine> destinations, String action) {
        List<Link> links = new ArrayList<>();
        for (Machine source : sources) {
            destinations.stream()
                    .filter(destination -> !destination.equals(source))
                    .forEach(destination -> links.add(new Link(source, destination, action)));
        }
        return links;
    }

    private synchronized Cut add(List<Link> added) {
        List<Recorder.Call> outages = added.stream()
                .map(link -> recorder.invoke(Operation.of(link.source().name(), Type.OUTAGE)
                        .key(link.destination().name())))
                .toList();
        rules.addAll(added);
        apply();
        return () -> {
            remove(added);
            outages.forEach(outage -> outage.complete(Outcome.OK));
        };
    }

    private synchronized void remove(List<Link> added) {
        added.forEach(rules::remove);
        apply();
    }

    private void apply() {
        var script = new StringBuilder("flush chain ip run input");
        rules.forEach(rule -> script.append("; add rule ip run input ").append(rule.rule()));
        Shell.run("nft", script);
    }

    void forward(String alias, Machine machine) {
        Shell.run("nft", "add rule ip run aliases ip daddr " + alias + " dnat to " + machine.address());
    }

    void abandon(String alias) {
        Shell.run("nft", "add rule ip run abandoned ct original ip daddr " + alias + " drop");
    }

    /** Moves a virtual address to the machine, which resets the connections that were begun with its predecessor. */
    void redirect(String virtualAddress, Machine machine) {
        redirect(Map.of(virtualAddress, machine), List.of(), List.of());
    }

    /** Moves several virtual addresses at once, and also resets the clients' direct connections to the predecessors. */
    synchronized void redirect(Map<String, Machine> routes, List<Machine> clients, List<Machine> predecessors) {
        List<String> script = new ArrayList<>(List.of(
                "flush chain ip run output",
                "add chain ip run moved { type filter hook input priority 1; }",
                "flush chain ip run moved"));
        routes.forEach((virtualAddress, machine) -> {
            script.add("add rule ip run output ip daddr " + virtualAddress + " dnat to " + machine.address());
            script.add("add rule ip run moved ct direction original ct original ip daddr " + virtualAddress
                    + " ip daddr != " + machine.address() + " reject with tcp reset");
        });
        links(clients, predecessors, RESET).forEach(link -> script.add("add rule ip run moved " + link.rule()));
        Shell.run("nft", String.join("; ", script));
    }
}
