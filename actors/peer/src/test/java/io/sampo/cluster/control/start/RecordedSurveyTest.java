package io.sampo.cluster.control.start;

import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedSurveyTest {
  @Test
  void surveyMessagesAreAsReleased() {
    var questions = PeerSurvey.CALL.request();
    var answers = PeerSurvey.CALL.response();

    new GoldenFile<>(
            "survey-question", PeerSurvey.Question.class, questions::write, questions::read)
        .check();
    new GoldenFile<>("survey-answer", PeerStanding.class, answers::write, answers::read).check();
  }
}
