<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-storage</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-keyvalue</artifactId>
  <description>Durable key-value stores on LevelDB.</description>
  <properties>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId></dependency>
    <!-- leveldb-api has to come before leveldbjni-all: see the parent. -->
    <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb-api</artifactId></dependency>
    <dependency><groupId>io.github.pcmind</groupId><artifactId>leveldb</artifactId></dependency>
    <dependency><groupId>org.fusesource.leveldbjni</groupId><artifactId>leveldbjni-all</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-io</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
</project>
