<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-api</artifactId>
  <description>What REST and gRPC call: interfaces, requests, rights and status records.</description>
  <properties>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-transfer-fsm</artifactId></dependency>
    <dependency><groupId>com.auth0</groupId><artifactId>java-jwt</artifactId></dependency>
  </dependencies>
</project>
