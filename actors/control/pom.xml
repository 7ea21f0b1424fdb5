<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-control</artifactId>
  <description>The control plane: catalog, coordinator, membership and the hosts of jobs.</description>
  <properties>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-wire</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-raft</artifactId></dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-sharding-typed_2.13</artifactId>
      <exclusions>
        <!-- The store for remembered entities, which Sampo does not use. -->
        <exclusion><groupId>org.lmdbjava</groupId><artifactId>lmdbjava</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-wire</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
