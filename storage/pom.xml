<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-storage</artifactId>
  <packaging>pom</packaging>
  <description>One node's data, with one module per layer.</description>

  <modules>
    <module>runtime</module>
    <module>model</module>
    <module>io</module>
    <module>keyvalue</module>
    <module>wal</module>
    <module>engine</module>
    <module>qdrant</module>
  </modules>

  <dependencies>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- As bin/sampo does, so that paths outside ASCII work where no locale is set. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
          <configuration><environmentVariables><LC_ALL>C.UTF-8</LC_ALL></environmentVariables></configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
