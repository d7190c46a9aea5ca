package io.ternmq.server.wiring.cluster;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.VerifiedPasswords;
import io.ternmq.cluster.config.NodeAddress;
import io.ternmq.cluster.peer.PeerPoller;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the key that encrypts user secrets identical on all nodes. With mutual TLS between nodes, a node that has the
 * key sends it to nodes without one. Without TLS the key never crosses the network: nodes compare fingerprints and
 * report which file the operator must copy. Nodes that have the key also exchange their {@link VerifiedPasswords}.
 * Thread-safe.
 */
public final class ClusterKeys implements SecretKeys, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterKeys.class);
    private static final long CHECK_MS = 5_000;
    private static final String COMPARE = "compare";
    private static final String STORE = "store ";
    private static final String PASSWORDS = "passwords ";
    private static final String NO_KEY = "none";
    private static final String CREATING = "creating";

    private final SecretKeyFile file;
    private final boolean isEncrypted;
    private final Nodes nodes;
    private final PeerPoller rounds = new PeerPoller("tern-key-check", null, CHECK_MS);
    private volatile @Nullable String peerProblem;
    private volatile @Nullable VerifiedPasswords passwords;
    private final Object creation = new Object();
    private volatile boolean isCreating;
    private boolean loggedOwnProblem;

    /** The cluster as this node sees it. */
    interface Nodes {
        NodeAddress self();

        /** Returns the other nodes, or null while the membership is unknown. */
        @Nullable
        List<NodeAddress> others();

        /**
         * Sends a key request to another node. Returns that node's {@link #respond response}, or null if that node
         * runs an older version of TernMQ without these requests.
         */
        @Nullable
        String request(NodeAddress node, String request) throws IOException;

        Catalog catalog();

        boolean isMetadataLeader();
    }

    /** @param isEncrypted whether nodes use mutual TLS */
    public ClusterKeys(SecretKeyFile file, boolean isEncrypted, Nodes nodes) {
        this.file = file;
        this.isEncrypted = isEncrypted;
        this.nodes = nodes;
    }

    /** Checks periodically from now on, since nodes are added and replaced. */
    void start(VerifiedPasswords verified) {
        passwords = verified;
        rounds.start(this::check, CHECK_MS);
    }

    @Override
    public byte[] find() {
        return file.find();
    }

    @Override
    public byte[] known() {
        return file.known();
    }

    /**
     * A former leader may have created a key that it has not shared yet, or may be about to. So a node announces its
     * intent before it asks the others, and creates a key only if none of them has one or intends to. Of two nodes that
     * try at once, at least one sees the other.
     *
     * @throws RejectedException if another node has a key, or might have one
     */
    @Override
    public byte[] create() {
        synchronized (creation) {
            isCreating = true;
            try {
                for (NodeAddress node : knownOthers()) {
                    if (file.find().length == 0) {
                        requireNoKey(node);
                    }
                }
                return file.create();
            } finally {
                isCreating = false;
            }
        }
    }

    private void requireNoKey(NodeAddress node) {
        String response;
        try {
            response = supported(nodes.request(node, COMPARE));
        } catch (IOException e) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "key file: " + node + " cannot be checked: " + e.getMessage()
                            + ". The cluster creates access.key only while all nodes respond");
        }
        if (response.equals(NO_KEY)) {
            return;
        }
        throw isEncrypted || response.equals(CREATING)
                ? new RejectedException(ErrorCode.BUSY, "key file: " + node + " has not shared its key yet; try again")
                : new RejectedException(
                        ErrorCode.NOT_PERMITTED,
                        "key file: " + nodes.self() + " has none. All nodes need the same key. Copy access.key from "
                                + node + " to " + file.path().toAbsolutePath()
                                + ", and to the other nodes. No restart is needed");
    }

    private static String supported(@Nullable String response) throws IOException {
        if (response == null) {
            throw new IOException("it runs an earlier version");
        }
        return response;
    }

    private List<NodeAddress> knownOthers() {
        List<NodeAddress> others = nodes.others();
        if (others == null) {
            throw new RejectedException(ErrorCode.BUSY, "this node is still starting; try again");
        }
        return others;
    }

    @Override
    public void createIfShareable() {
        if (!isEncrypted
                || nodes.others() == null
                || file.find().length > 0
                || !nodes.isMetadataLeader()
                || Authentication.keyFingerprintInUse(nodes.catalog()) != null) {
            return;
        }
        try {
            peerProblem = checkOthers(create());
        } catch (RejectedException e) {
            LOG.debug("The key is not created yet, retrying later: {}", e.getMessage());
        }
    }

    @Override
    public void requireOnAllNodes() {
        List<NodeAddress> others = knownOthers();
        byte[] key = file.find();
        List<String> problems = new ArrayList<>();
        for (NodeAddress node : others) {
            try {
                Optional.ofNullable(share(key, node)).ifPresent(problems::add);
            } catch (IOException e) {
                problems.add(node + " cannot be checked: " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, advice(problems) + ", then repeat the request");
        }
    }

    @Override
    public @Nullable String problemOfOtherNodes() {
        return peerProblem;
    }

    private String advice(List<String> problems) {
        return "key file: " + String.join(", ", problems) + ". All nodes need the same key. Copy "
                + file.path().toAbsolutePath() + " from " + nodes.self()
                + " to access.key in each data directory, or to access.key-file"
                + " where that is set. No restart is needed";
    }

    /**
     * Compares the given key with another node's key. If that node has no key and nodes use mutual TLS, sends it the
     * given key. Returns null if that node now has the given key, or else a description of the problem.
     */
    private @Nullable String share(byte[] key, NodeAddress node) throws IOException {
        String remoteFingerprint = compare(key, node);
        if (NO_KEY.equals(remoteFingerprint) && isEncrypted) {
            remoteFingerprint = nodes.request(node, STORE + Base64.getEncoder().encodeToString(key));
        }
        if (supported(remoteFingerprint).equals(Authentication.keyFingerprint(key))) {
            return null;
        }
        return node + (NO_KEY.equals(remoteFingerprint) ? " has none" : " has another one");
    }

    /** Stores an offered key if this node has none, and returns the fingerprint of this node's key. */
    String respond(String request) {
        boolean wasCreating = isCreating; // read first, because it ends after the file is written
        byte[] key = file.reload();
        if (key.length == 0 && wasCreating && request.equals(COMPARE)) {
            return CREATING;
        }
        VerifiedPasswords own = passwords;
        if (own != null
                && key.length > 0
                && request.startsWith(PASSWORDS)
                && !request.equals(PASSWORDS + own.summary())) {
            return PASSWORDS + own.export(key);
        }
        if (key.length == 0 && isEncrypted && request.startsWith(STORE)) {
            byte[] offered = Base64.getDecoder().decode(request.substring(STORE.length()));
            key = offered.length == KEY_BYTES ? file.storeIfAbsent(offered) : key;
        }
        return key.length == 0 ? NO_KEY : Authentication.keyFingerprint(key);
    }

    private void check() {
        try {
            if (Authentication.hasUsers(nodes.catalog())) {
                createIfShareable();
            }
            byte[] key = file.reload();
            String inUse = Authentication.keyFingerprintInUse(nodes.catalog());
            boolean isValid = key.length > 0
                    && (inUse == null
                            ? isEncrypted || nodes.isMetadataLeader()
                            : inUse.equals(Authentication.keyFingerprint(key)));
            if (inUse != null && !isValid && !isEncrypted && !loggedOwnProblem) {
                LOG.error(
                        "{} is missing or is not the cluster's key: logins fail while this node is the leader. "
                                + "Copy it from another node",
                        file.path());
            }
            loggedOwnProblem = inUse != null && !isValid;
            peerProblem = isValid ? checkOthers(key) : null;
            if (!isValid && key.length > 0 && inUse == null) {
                var _ = checkOthers(key); // only for the passwords; the leader reports problems
            }
        } catch (RuntimeException e) {
            LOG.warn("The key file could not be checked: {}", e.getMessage());
        }
    }

    /**
     * Returns the fingerprint of another node's key. A node that knows other passwords responds with those instead, and
     * decrypting them proves that it has this key.
     */
    private @Nullable String compare(byte[] key, NodeAddress node) throws IOException {
        VerifiedPasswords own = passwords;
        String response = nodes.request(node, own == null ? COMPARE : PASSWORDS + own.summary());
        if (CREATING.equals(response)) {
            return NO_KEY;
        }
        if (own == null || response == null || !response.startsWith(PASSWORDS)) {
            return response;
        }
        try {
            own.merge(response.substring(PASSWORDS.length()), key);
            return Authentication.keyFingerprint(key);
        } catch (GeneralSecurityException otherKey) {
            return nodes.request(node, COMPARE);
        }
    }

    private @Nullable String checkOthers(byte[] key) {
        List<String> problems = new ArrayList<>();
        for (NodeAddress node : Objects.requireNonNullElse(nodes.others(), List.<NodeAddress>of())) {
            try {
                Optional.ofNullable(share(key, node)).ifPresent(problems::add);
            } catch (IOException e) {
                // Not reported as a key problem, because the health check already reports unreachable nodes.
                LOG.debug("Key check of {} failed, retrying later", node, e);
            }
        }
        return problems.isEmpty() ? null : advice(problems);
    }

    /**
     * Stops the periodic check without interrupting its thread, because an interrupt would abort a write of the key
     * file.
     */
    @Override
    public void close() {
        rounds.close();
    }
}
