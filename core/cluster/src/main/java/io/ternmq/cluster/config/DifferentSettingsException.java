package io.ternmq.cluster.config;

import java.io.IOException;

/**
 * The bootstrap settings or data of the nodes conflict. The message names the setting or directory and the expected
 * value.
 */
public final class DifferentSettingsException extends IOException {
    private static final long serialVersionUID = 1L;

    public DifferentSettingsException(String message) {
        super(message);
    }
}
