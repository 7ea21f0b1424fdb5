<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent><groupId>io.sampo</groupId><artifactId>sampo</artifactId><version>0.7.0</version></parent>
  <artifactId>sampo-http</artifactId>
  <description>The REST interface and the dashboard.</description>
  <dependencies>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-api</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-socket</artifactId></dependency>
    <dependency><groupId>io.sampo</groupId><artifactId>sampo-qdrant</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-http_2.13</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream_2.13</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>org.brotli</groupId><artifactId>dec</artifactId></dependency>
    <dependency><groupId>io.airlift</groupId><artifactId>aircompressor</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <properties>
    <!-- The packages' SBOM and third-party notices are made from these. -->
    <webjar.legal.files>**/webjars/*/*/LICENSE,**/webjars/*/*/package.json</webjar.legal.files>
  </properties>

  <build>
    <plugins>
      <plugin>
        <!-- The dashboard's libraries. package.json names the same versions, for their types. -->
        <groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId>
        <executions><execution>
          <id>dashboard-libraries</id><phase>generate-resources</phase><goals><goal>unpack</goal></goals>
          <configuration>
            <artifactItems>
              <artifactItem>
                <!-- 10.26.5 to 10.28.1 have CVE-2026-22028. -->
                <groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>10.26.4</version>
                <includes>**/preact.umd.js,**/hooks.umd.js,${webjar.legal.files}</includes>
                <outputDirectory>${project.build.outputDirectory}/dashboard/vendor/preact</outputDirectory>
                <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
              </artifactItem>
              <artifactItem>
                <groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version>
                <includes>**/uPlot.iife.min.js,**/uPlot.min.css,${webjar.legal.files}</includes>
                <outputDirectory>${project.build.outputDirectory}/dashboard/vendor/uplot</outputDirectory>
                <fileMappers><org.codehaus.plexus.components.io.filemappers.FlattenFileMapper/></fileMappers>
              </artifactItem>
            </artifactItems>
          </configuration>
        </execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
