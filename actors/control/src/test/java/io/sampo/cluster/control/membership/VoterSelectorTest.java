package io.sampo.cluster.control.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.MembershipChange;
import io.sampo.cluster.raft.RaftMemberStatus;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members are digits, and member 1 leads. Their zones are the letters of one string. */
class VoterSelectorTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    // case, zones, voters, silent, lost, changes
    "small and healthy, aaaab, 12345, '', '', ''",
    "grows across zones, aaabbbccc, 1, '', '', +4+7+2+5",
    "shrinks across zones, aaaabbc, 1234567, '', '', -2-3",
    "shrinks by the silent voter, aaabbc, 123456, 6, '', -6",
    "waits for a silent voter, aaaaab, 12345, 5, '', ''",
    "replaces a lost zone, aabbccab, 12356, 56, 56, -5-6+4+7",
    "a zone returns, aaabbcc, 12345, '', '', +6-2",
    "an unpublished zone, aabbc., 12345, '', '', ''",
    "no learner to promote, ....., 12345, 45, 45, -4-5",
    "three voters stay, ..., 123, 3, 3, ''",
    "promotes before falling below three, ...., 123, 3, 3, +4-3",
    "a listener (L) votes last, ..L..., 12, '', '', +4+5+6",
    "a listener fills a vacancy, ..L, 12, '', '', +3",
    "a normal peer takes a listener's vote, ..L..., 12345, '', '', +6-3",
    "no responsive majority, ......, 123456, 3456, 6, ''"
  })
  void votersConverge(
      String name, String zones, String initial, String silent, String lost, String expected) {

    var members = members("123456789".substring(0, zones.length()));
    var voters = members(initial);
    var changes = new StringBuilder();
    for (int round = 0; round < 10; round++) {
      new VoterSelector(
              view(members, voters, members(silent)),
              5,
              members(lost),
              member -> String.valueOf(zones.charAt((int) member.value() - 1)).replace(".", ""),
              member -> zones.charAt((int) member.value() - 1) == 'L')
          .next()
          .ifPresent(change -> {
            boolean promotes = change instanceof MembershipChange.Promote;
            assertThat(promotes ? voters.add(change.member()) : voters.remove(change.member()))
                .isTrue();
            changes.append(promotes ? '+' : '-').append(change.member());
          });
    }

    assertThat(changes).as(name).hasToString(expected);
  }

  private static Set<MemberId> members(String digits) {
    return digits
        .chars()
        .mapToObj(digit -> new MemberId(digit - '0'))
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static RaftMemberStatus view(
      Set<MemberId> members, Set<MemberId> voters, Set<MemberId> silent) {
    var leader = new MemberId(1);
    var steady = new HashSet<>(members);
    steady.removeAll(silent);
    return new RaftMemberStatus(
        leader,
        RaftMemberStatus.Role.LEADER,
        1,
        Optional.of(leader),
        members,
        voters,
        0,
        0,
        0,
        Map.of(),
        steady,
        new RaftMemberStatus.Condition.Working(),
        0);
  }
}
