package io.sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.Test;

class VersionTest {
  @Test
  void theServerReportsTheVersionOfThePom() throws Exception {
    var pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse("../pom.xml");

    assertThat(XPathFactory.newInstance().newXPath().evaluate("/project/version", pom))
        .isEqualTo(Version.SAMPO);
  }
}
