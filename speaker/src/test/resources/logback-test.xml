<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg %kvp%n</pattern></encoder>
  </appender>
  <logger name="io.herald" level="INFO"/>
  <!-- The simulation would log millions of lines. -->
  <logger name="io.herald.announcer" level="ERROR"/>
  <logger name="io.herald.configuration" level="WARN"/>
  <root level="ERROR"><appender-ref ref="CONSOLE"/></root>
</configuration>
