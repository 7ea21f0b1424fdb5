<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-monitoring</artifactId>
  <description>Telemetry, diagnostics and the overview of the cluster.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-data</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
