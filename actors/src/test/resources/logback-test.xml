<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n%ex{3}</pattern></encoder>
  </appender>
  <!-- Errors that a test causes on purpose. -->
  <logger name="io.microraft" level="OFF"/>
  <logger name="io.sampo.cluster.raft" level="OFF"/>
  <logger name="io.sampo.shard.replication.ReplicaDeactivator" level="OFF"/>
  <logger name="io.sampo.transfer.actor" level="OFF"/>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
