<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>sampo-cli</artifactId>
  <description>The commands: operating a cluster, and importing, loading and exporting data.</description>
  <properties>
    <confined.library>dev.hardwood</confined.library>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-network</artifactId></dependency>
    <!-- An import of files reads snapshots, and sends their content as REST writes it. -->
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-backup</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-http</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></dependency>
    <dependency><groupId>dev.hardwood</groupId><artifactId>hardwood-core</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>brotli4j</artifactId><scope>runtime</scope></dependency>
    <!-- Brotli4j adds only the native library of the building machine, which may also package for ARM64. -->
    <dependency><groupId>com.aayushatharva.brotli4j</groupId><artifactId>native-linux-aarch64</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
