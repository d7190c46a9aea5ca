package io.ternmq.runtime.admin;

import io.ternmq.Declaration;
import io.ternmq.DefinitionChanges;
import io.ternmq.InvalidRequestException;
import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.admin.definition.ApplyOptions;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.engine.DaemonThreads;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Announces one instance of an application, and applies its definitions whenever its place among the owner's running
 * revisions changes. It does nothing in between, so it does not undo what an operator changes. Thread-safe.
 */
public final class EngineDeclaration implements Declaration {

    private static final Logger LOG = LoggerFactory.getLogger(EngineDeclaration.class);

    /** A quarter of the time for which an announcement holds. */
    private static final long REFRESH_S = 30;

    private static final long RETRY_S = 5;

    private final TranslatedDefinitions definitions;
    private final DefinitionSource source;
    private final String owner;
    private final String revision;
    private final String instance = UUID.randomUUID().toString();
    private final CountDownLatch closed = new CountDownLatch(1);

    // Guarded by this object.
    private @Nullable ApplyOptions applied;
    private String lastProblem = "";
    private boolean isAnnounced;

    /** Whether the last announcement failed. The other instances may then not have repeated theirs yet either. */
    private boolean wasCutOff;

    EngineDeclaration(TranslatedDefinitions definitions, DefinitionSource source, String owner) {
        this.definitions = definitions;
        this.source = source;
        this.owner = owner;
        this.revision = source.revision();
    }

    /** Throws if the definitions are rejected, and keeps trying if the queue is unavailable. */
    Declaration start() {
        long delayS = REFRESH_S;
        try {
            refresh();
        } catch (UnavailableException | OutcomeUnknownException later) {
            delayS = report(later);
        } catch (RuntimeException rejected) {
            close();
            throw rejected;
        }
        long firstDelayS = delayS;
        DaemonThreads.start("ternmq-definitions", () -> run(firstDelayS));
        return this;
    }

    private void run(long firstDelayS) {
        long delayS = firstDelayS;
        try {
            while (!closed.await(delayS, TimeUnit.SECONDS)) {
                try {
                    refresh();
                    delayS = REFRESH_S;
                } catch (RuntimeException failure) {
                    delayS = report(failure);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the seconds until the next attempt. */
    private synchronized long report(RuntimeException failure) {
        if (!lastProblem.equals(failure.toString()) && closed.getCount() > 0) {
            LOG.warn("Failed to apply the definitions of {}, retrying: {}", owner, failure.getMessage());
        }
        lastProblem = failure.toString();
        return failure instanceof InvalidRequestException ? REFRESH_S : RETRY_S;
    }

    /** Does now what the background thread does periodically. */
    public synchronized void refresh() {
        if (closed.getCount() == 0) {
            return;
        }
        boolean knowsOthers = !wasCutOff;
        wasCutOff = true;
        List<String> running =
                definitions.calls().read(admin -> admin.definitions().announce("", owner, instance, revision));
        wasCutOff = false;
        isAnnounced = true;
        ApplyOptions options =
                ApplyOptions.ofApplication(running.getLast().equals(revision), knowsOthers && running.size() == 1);
        if (!options.equals(applied)) {
            DefinitionChanges made = definitions.apply(source, options, 0);
            made.changes().forEach(change -> LOG.info("Definitions of {}: {}", owner, change));
            made.notes().forEach(note -> LOG.warn("Definitions of {}: {}", owner, note));
            applied = options;
        }
        lastProblem = "";
    }

    @Override
    public void close() {
        closed.countDown();
        synchronized (this) {
            try {
                if (isAnnounced && !wasCutOff) {
                    var _ = definitions
                            .calls()
                            .read(admin -> admin.definitions().announce("", owner, instance, null));
                }
            } catch (TernMQException unavailable) {
                LOG.debug("The announcement of {} stays until it expires: {}", owner, unavailable.getMessage());
            }
            isAnnounced = false;
        }
    }
}
