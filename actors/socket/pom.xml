<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-socket</artifactId>
  <description>The sockets of REST and gRPC clients.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-runtime</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-model</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http-core_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_2.13</artifactId></dependency>
  </dependencies>
</project>
