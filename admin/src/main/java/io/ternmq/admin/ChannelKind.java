package io.ternmq.admin;

/** The supported notification services. */
public enum ChannelKind {
    /** Any endpoint that accepts Prometheus Alertmanager webhooks. */
    WEBHOOK,
    /** An SMTP server. */
    EMAIL,
    /** A DingTalk group bot. */
    DINGTALK,
    /** A Feishu (Lark) group bot. */
    FEISHU,
    /** A WeCom group bot. */
    WECOM,
    /** A Slack incoming webhook. */
    SLACK
}
