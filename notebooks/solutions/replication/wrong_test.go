package replication

import (
	"fmt"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/solutions/internal/labtest"
)

var lab = judge.Replication()

// wrong lists answers that differ from the solution in one place, each with the test and the property that catch it.
var wrong = []struct{ name, right, wrong, test, property string }{
	{"two of five are enough", "copies > env.Servers()/2", "copies >= env.Servers()/2", "TestRepair", "a commit has a majority"},
	{"a follower does not save", "m.PrevIndex:]...)\n\t\tp.save(env)", "m.PrevIndex:]...)", "TestAgreement", "messages match the disk"},
	{"the leader answers at once", "p.propose(env, wire.Command{", "env.Send(from, kv.Reply{ID: m.ID})\n\tp.propose(env, wire.Command{", "TestAgreement", "a commit has a majority"},
	{"PrevTerm is ignored", "p.Log.TermAt(m.PrevIndex) == m.PrevTerm", "m.PrevIndex <= p.Log.Last()", "TestRepair", "log matching"},
	{"a late message truncates the log", " && p.Log.TermAt(index) != e.Term", " && e.Term > 0", "TestRepair", "acknowledged entries stay"},
	{"the longer log wins", "m.LastTerm > term || m.LastTerm == term && m.LastIndex", "term >= 0 && m.LastIndex", "TestCommitRule", "the election restriction"},
	{"the leader reads its own copy", "p.propose(env, wire.Command{", "if m.Op.Kind == kv.Get {\nenv.Send(from, kv.Reply{ID: m.ID, Result: p.execute(m.Op)})\nreturn\n}\np.propose(env, wire.Command{", "TestStore", "linearizability"},
	{"a read does not set Found", "Found: found}", "Found: found && false}", "TestStore", "linearizability"},
	{"an old duplicate is executed", "c.ID > p.sessions", "c.ID != p.sessions", "TestStore", "linearizability"},
	{"old entries are committed by counting", "return p.Log.TermAt(index) == p.Term", "return true", "TestCommitRule", "the commit rule"},
	{"the leader does not count itself", "copies := 1", "copies := 0", "TestRepair", "three servers are enough"},
	{"a vote needs a later term and a longer log", "m.LastTerm > term || m.LastTerm == term &&", "m.LastTerm >= term &&", "TestRepair", "three servers are enough"},
	{"an election needs four", "len(p.votes) <= env.Servers()/2", "len(p.votes) < 4", "TestRestarts", "three servers are enough"},
	{"a vote leaves first", "p.VotedFor = from\n\t\tp.save(env)", "p.VotedFor = from\n\t\tdefer p.save(env)", "TestAgreement", "messages match the disk"},
	{"the last entry is not committed", "index <= p.Log.Last(); index++", "index < p.Log.Last(); index++", "TestAgreement", "a majority is enough to commit"},
	{"commits are not announced", ", Commit: p.commit}", "}", "TestAgreement", "followers catch up"},
	{"a later PrevTerm matches", "== m.PrevTerm", ">= m.PrevTerm", "TestCommitRule", "log matching"},
	{"the vote is not restored", "p.State = saved.(wire.State)", "p.Term, p.Log = saved.(wire.State).Term, saved.(wire.State).Log", "TestRestarts", "one vote per term"},
}

// lastGaps has the number of each stage's last gap.
var lastGaps = []int{5, 9, 10, 11, 13}

var gap = regexp.MustCompile(`(func .*\n)\t// GAP (\d+)\n(\t.*\n)?`)

// filled returns the skeleton with the solution's code in gaps 1 to n.
func filled(t *testing.T, n int) string {
	solution := labtest.Read(t, lab.File)
	return gap.ReplaceAllStringFunc(labtest.Handout(t, lab, lab.File), func(text string) string {
		m := gap.FindStringSubmatch(text)
		if number, _ := strconv.Atoi(m[2]); number > n {
			return text
		}
		return labtest.Group(t, "("+regexp.QuoteMeta(m[1])+`(\t.*\n)+)`, solution)
	})
}

func TestTheSkeletonIsTheSolutionWithGaps(t *testing.T) {
	solution, gaps := labtest.Read(t, lab.File), lastGaps[len(lastGaps)-1]
	require.Len(t, gap.FindAllString(filled(t, 0), -1), gaps)
	require.Equal(t, solution, filled(t, gaps))
	labtest.CheckStages(t, lab)
	for _, w := range wrong {
		labtest.Edit(t, solution, w.right, w.wrong)
	}
}

// The lab has its own go.mod and go.sum, which must follow the versions of this module.
func TestTheModuleIsCurrent(t *testing.T) {
	require.Contains(t, labtest.Read(t, "../../../go.sum"), labtest.Handout(t, lab, "go.sum"))
	require.Contains(t, labtest.Read(t, "../../../go.mod"), labtest.Group(t, `require (.*) // indirect`, labtest.Handout(t, lab, "go.mod")))
}

func TestWrongAnswers(t *testing.T) {
	m := labtest.Copy(t, lab)
	for i, w := range wrong {
		t.Run(w.name, func(t *testing.T) {
			out := m.Loses(t, labtest.Edit(t, labtest.Read(t, lab.File), w.right, w.wrong), w.test, w.property)
			if i == len(wrong)-1 {
				m.ShowsFailure(t, out)
			}
		})
	}
}

// The skeleton scores 0. The gaps of each stage earn that stage's points, and do not pass the next stage.
func TestStageByStage(t *testing.T) {
	m, gaps, points := labtest.Copy(t, lab), 0, 0
	for i, s := range lab.Stages {
		t.Run(fmt.Sprint(gaps, " gaps"), func(t *testing.T) { m.Scores(t, filled(t, gaps), points, fmt.Sprint("-failfast=", gaps > 0)) })
		gaps, points = lastGaps[i], points+s.Points
	}
}

func TestOtherDesigns(t *testing.T) {
	labtest.Copy(t, lab).AcceptsDesigns(t, func(text string) string { return labtest.Overlay(t, labtest.Read(t, lab.File), text) })
}

// The solution sends all of its entries, so this mistake matters only if the leader probes a log without sending any.
func TestAFollowerCommitsOnlyWhatItHasChecked(t *testing.T) {
	answer := labtest.Edit(t, labtest.Read(t, lab.File),
		"min(m.Commit, end)", "min(m.Commit, p.Log.Last())",
		"Entries: p.Log.After(prev),", "Entries: entries,",
		"prev := p.next[to] - 1", "prev := p.next[to] - 1\nvar entries wire.Log\nif p.match[to] >= prev { entries = p.Log.After(prev) }",
	)
	labtest.Copy(t, lab).Loses(t, answer, "TestStore", "linearizability")
}

func TestPlausibleMistakes(t *testing.T) { labtest.Copy(t, lab).RejectsMistakes(t) }

func TestMutants(t *testing.T) { labtest.CheckMutants(t, lab) }

func TestThePage(t *testing.T) { labtest.Copy(t, lab).FollowPage(t, labtest.Read(t, lab.File)) }
