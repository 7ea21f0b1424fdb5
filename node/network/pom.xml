<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>sampo-network</artifactId>
  <description>Certificates and proxies, for the server and the commands.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-runtime</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-model</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-pki_2.13</artifactId></dependency>
    <dependency><groupId>com.hierynomus</groupId><artifactId>asn-one</artifactId></dependency>
  </dependencies>
</project>
