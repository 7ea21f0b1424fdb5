<?xml version="1.0" encoding="UTF-8"?>
<!-- Declares the client program's dependencies, outside the main build. The program is compiled when it starts. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.sampo</groupId>
  <artifactId>sampo-clients</artifactId>
  <version>0.1.0</version>
  <dependencies>
    <dependency><groupId>io.qdrant</groupId><artifactId>client</artifactId><version>1.20.0</version></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.15.0</version></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><version>2.0.20</version></dependency>
  </dependencies>
</project>
