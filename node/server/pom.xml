<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version><relativePath>../../pom.xml</relativePath></parent>
  <artifactId>sampo-server</artifactId>
  <description>The distribution as one resource, which sampo-junit unpacks. It adds no class to a class path.</description>
  <properties><maven.test.skip>true</maven.test.skip></properties>

  <dependencies>
    <!-- Both are provided, so that they do not reach the class path of users. The first orders the build. -->
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-node</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId>
        <executions><execution>
          <id>pack</id><phase>prepare-package</phase><goals><goal>exec</goal></goals>
          <configuration>
            <executable>bash</executable>
            <arguments>
              <argument>${project.basedir}/src/main/build/pack</argument>
              <argument>${project.basedir}/../target/dist</argument>
              <argument>${project.build.outputDirectory}/io/sampo/server</argument>
              <argument>${project.version}</argument>
              <argument>${project.build.directory}/unpacked</argument>
            </arguments>
          </configuration>
        </execution></executions>
      </plugin>
      <plugin>
        <!-- Compression would add many seconds to each build. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><compress>false</compress></archive></configuration>
      </plugin>
    </plugins>
  </build>
</project>
