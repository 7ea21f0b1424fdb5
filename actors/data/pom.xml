<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-data</artifactId>
  <description>The data plane: admission, routing, reads, writes and the feed.</description>
  <properties>
    <fixtures.private>false</fixtures.private>
  </properties>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-control</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- Writes the class path for ./dev sim. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>class-path-of-programs</id><phase>process-test-classes</phase><goals><goal>build-classpath</goal></goals>
          <configuration><outputFile>${project.build.directory}/test-classpath</outputFile></configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
