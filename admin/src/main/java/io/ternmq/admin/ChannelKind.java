package io.ternmq.admin;

/** The supported notification services. */
public enum ChannelKind {
    /** Any endpoint that accepts Prometheus Alertmanager webhooks. */
    WEBHOOK,
    EMAIL,
    DINGTALK,
    /** A Feishu (Lark) group bot. */
    FEISHU,
    WECOM,
    SLACK
}
