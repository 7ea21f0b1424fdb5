<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-storage</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-wal</artifactId>
  <description>The write-ahead log of all replicas, as a journal of Pekko Persistence.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-keyvalue</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_2.13</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-keyvalue</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-testkit_2.13</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
