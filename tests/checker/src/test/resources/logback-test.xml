<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %level [%thread] %logger{0}: %msg%n%ex{4}</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.kafka.common.config" level="WARN"/>
  <logger name="io.ternmq.runtime.send.SendAttempts" level="DEBUG"/>
  <root level="${ternmq.log-level:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
