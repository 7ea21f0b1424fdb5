<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>sampo-junit</artifactId>
  <description>A JUnit extension that runs Sampo, or a cluster of it, in child processes.</description>
  <properties>
    <!-- This code runs in the JVM of a user's tests. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
  </properties>

  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-server</artifactId><version>${project.version}</version><scope>runtime</scope></dependency>
    <!-- Provided, so that users get no library whose version could clash with theirs. -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <!-- Sources and Javadoc are made only for an installation. In one phase, plugins run in this order. -->
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId><version>3.4.0</version>
        <executions><execution><id>sources</id><phase>install</phase><goals><goal>jar-no-fork</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId><version>3.12.0</version>
        <executions><execution><id>javadoc</id><phase>install</phase><goals><goal>jar</goal></goals></execution></executions>
        <configuration>
          <doclint>all,-missing</doclint><quiet>true</quiet>
          <detectOfflineLinks>false</detectOfflineLinks>
          <excludePackageNames>io.sampo.junit.process</excludePackageNames>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution><id>default-install</id><phase>none</phase></execution>
          <execution><id>install-with-sources</id><phase>install</phase><goals><goal>install</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
