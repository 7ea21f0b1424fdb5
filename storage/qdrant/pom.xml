<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-storage</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-qdrant</artifactId>
  <description>Readers of Qdrant's snapshots and storage folders.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-engine</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId></dependency>
  </dependencies>
</project>
