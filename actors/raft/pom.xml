<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-raft</artifactId>
  <description>Raft: MicroRaft behind an interface, with its store and guards.</description>
  <properties>
    <confined.library>io.microraft</confined.library>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-keyvalue</artifactId></dependency>
    <dependency><groupId>io.microraft</groupId><artifactId>microraft</artifactId></dependency>
    <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><scope>provided</scope></dependency>
  </dependencies>
</project>
