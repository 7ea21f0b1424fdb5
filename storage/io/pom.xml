<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-storage</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-io</artifactId>
  <description>Files, mappings, and the budgets of disk and memory.</description>
  <properties>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-runtime</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-model</artifactId></dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <dependency><groupId>io.kamon</groupId><artifactId>kamon-core_2.13</artifactId></dependency>
  </dependencies>
</project>
