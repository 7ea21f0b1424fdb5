<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-actors</artifactId>
  <packaging>pom</packaging>
  <description>The cluster, with one module per subsystem.</description>

  <modules>
    <module>api</module>
    <module>socket</module>
    <module>wire</module>
    <module>raft</module>
    <module>control</module>
    <module>data</module>
    <module>placement</module>
    <module>backup</module>
    <module>standby</module>
    <module>inference</module>
    <module>monitoring</module>
    <module>peer</module>
  </modules>

  <dependencies>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_2.13</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <!-- The tests of all these modules have the same Pekko timeouts and log levels. -->
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId>
          <configuration>
            <additionalClasspathElements combine.children="append"><element>${project.basedir}/../src/test/resources</element></additionalClasspathElements>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
