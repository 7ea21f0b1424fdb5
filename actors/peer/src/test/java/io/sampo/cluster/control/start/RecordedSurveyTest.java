package io.sampo.cluster.control.start;

import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedSurveyTest {
  @Test
  void surveyMessagesAreAsReleased() {
    var questions = Survey.CALL.request();
    var answers = Survey.CALL.response();

    new GoldenFile<>("survey-question", Survey.Question.class, questions::write, questions::read)
        .check();
    new GoldenFile<>("survey-answer", PeerStanding.class, answers::write, answers::read).check();
  }
}
