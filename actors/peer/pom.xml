<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo-actors</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-peer</artifactId>
  <description>Assembles a standalone node or a peer. Tests that need several subsystems are here.</description>
  <properties><forkCount>2</forkCount></properties>

  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-placement</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-backup</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-standby</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-inference</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-monitoring</artifactId></dependency>
    <dependency><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-wire</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-raft</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-control</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-data</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-backup</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.gaul</groupId><artifactId>s3proxy</artifactId><scope>test</scope></dependency>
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
