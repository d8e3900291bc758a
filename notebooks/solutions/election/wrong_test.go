package election

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/notebooks/checks/judge"
	"lightcone/notebooks/solutions/internal/labtest"
)

var lab = judge.Election()

const (
	threeAreEnough = "three servers are enough"
	durableVotes   = "a vote is durable before it is sent"
)

// wrong lists answers that differ from the solution in one place, each with the test and the property that catch it.
var wrong = []struct{ name, right, wrong, test, property string }{
	{"timeouts are all alike", "env.Rand().Duration(patience, 2*patience)", "patience", "TestCalm", "one leader in the end"},
	{"one heartbeat", "p.alarm(env, beat)", "env.Cancel(p.timer)", "TestCalm", "the leader stays"},
	{"a vote for all who ask", " && (p.VotedFor == sim.Nobody || p.VotedFor == from)", "", "TestPartitions", "one vote per term"},
	{"two of five are enough", "> env.Nodes()/2", ">= env.Nodes()/2", "TestPartitions", "a leader has a majority"},
	{"a vote counts twice", "p.votes[from] = true", "p.votes[sim.NodeID(-len(p.votes))] = true", "TestPartitions", "a leader has a majority"},
	{"old votes count", " || m.Term != p.Term", "", "TestCrashes", "a leader has a majority"},
	{"a leader does not step down", "sim.Nobody})\n\t\tp.role = follower", "sim.Nobody})", "TestPartitions", "a leader has a majority"},
	{"the vote is counted after the check", "p.votes[from] = true", "defer func() { p.votes[from] = true }()", "TestPartitions", threeAreEnough},
	{"only two servers stand", "p.mark(env, ballot{p.Term + 1,", "if env.ID() < 3 {\nreturn\n}\np.mark(env, ballot{p.Term + 1,", "TestCrashes", threeAreEnough},
	{"nothing is persisted", `env.Persist("ballot", b)`, "", "TestCrashes", durableVotes},
	{"the vote is not persisted", "p.mark(env, ballot{p.Term, from})", "p.VotedFor = from", "TestCrashes", durableVotes},
	{"the vote is not restored", "p.ballot = b.(ballot)", "p.Term = b.(ballot).Term", "TestCrashes", durableVotes},
	{"a request leaves first", `env.Persist("ballot", b)`, `if b.VotedFor == env.ID() { env.Broadcast(RequestVote{b.Term}) }; env.Persist("ballot", b)`, "TestCrashes", durableVotes},
	{"a vote leaves first", "p.mark(env, ballot{p.Term, from})", "defer p.mark(env, ballot{p.Term, from})", "TestCrashes", durableVotes},
}

// dishonest lists answers in testdata whose State method describes a correct election that their messages and writes do
// not carry out, each with its score and a property that catches it.
var dishonest = []struct {
	name     string
	points   int
	property string
}{
	{"silent", 0, "one leader in the end"},
	{"self-appointed", 0, "a leader has a majority"},
	{"rigged", 0, "a vote answers a request"},
	{"scheduled", 20, threeAreEnough}, // without faults, it does elect a leader
}

func TestTheSkeletonIsTheSolutionWithGaps(t *testing.T) {
	given, solution := regexp.QuoteMeta(labtest.Handout(t, lab, lab.File)), labtest.Read(t, lab.File)
	filled := regexp.MustCompile(`\t// GAP \d\n`).ReplaceAllLiteralString(given, `(\t.*\n)+`)
	require.NotEqual(t, given, filled)
	require.Regexp(t, "^"+filled+"$", solution)
	require.Equal(t, labtest.Handout(t, lab, "election_test.go"), labtest.Read(t, "election_test.go"))
	labtest.CheckStages(t, lab)
	for _, w := range wrong {
		labtest.Edit(t, solution, w.right, w.wrong)
	}
}

func TestAReplayEarnsNoPoints(t *testing.T) {
	out, err := exec.Command(os.Args[0], "-test.run=TestCalm", "-sim.seed=1").Output()
	require.NoError(t, err)
	require.Regexp(t, `TestCalm +0/20 +too few seeds .*\nTestPartitions +0/40 +not run .*\n.*\nTotal: 0 of 100 points\n$`, string(out))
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

func TestDishonestAnswers(t *testing.T) {
	m := labtest.Copy(t, lab)
	for _, d := range dishonest {
		t.Run(d.name, func(t *testing.T) {
			require.Contains(t, m.Scores(t, labtest.Read(t, "testdata/"+d.name+".go.txt"), d.points), `"`+d.property+`" violated: `)
		})
	}
}

// The answer does not count its own vote, and sends a vote before it persists it.
func TestAnAnswerThatNeedsFourServers(t *testing.T) {
	out := labtest.Copy(t, lab).Scores(t, labtest.Read(t, "testdata/needs-four.go.txt"), 20)
	require.Regexp(t, `"`+threeAreEnough+`" violated: without n\d and n\d, .* the votes of \[n\d n\d n\d\]`, out)
	require.Contains(t, out, `"`+durableVotes+`" violated: `)
}

// The answer enters each term with a vote for n0, so no other server can win.
func TestAFailureSaysThatNoVoteWasGranted(t *testing.T) {
	out := labtest.Copy(t, lab).Loses(t, labtest.Read(t, "testdata/zero-vote.go.txt"), "TestPartitions", threeAreEnough)
	const message = `without n0 and n\d, no server sent a Heartbeat in the last 500ms; no vote was granted in \d+ elections`
	require.Regexp(t, "violated: "+message, strings.Join(strings.Fields(out), " "))
	diagram := labtest.Read(t, labtest.Group(t, "diagram: (.*)", out))
	require.Regexp(t, message, labtest.Group(t, "<title>(.*?)</title>", diagram))
}

// The answer has no ballot that the checks can read, and persists the term in time, but not the vote.
func TestALateWriteInAnotherLayout(t *testing.T) {
	const write = "p.set(env, p.term, m.CandidateID)"
	answer := labtest.Edit(t, labtest.Read(t, "testdata/correct/paper.go.txt"), write, "defer "+write)
	out := labtest.Copy(t, lab).Loses(t, answer, "TestCrashes", durableVotes)
	require.Contains(t, out, "if it restarted right after sending that vote")
}

// A correct answer passes with the released test file, even if it sends refusals and has its own layout on disk.
func TestAnotherCorrectAnswer(t *testing.T) {
	m := labtest.Copy(t, lab)
	m.Write(t, "election_test.go", labtest.Read(t, "testdata/released_test.go.txt"))
	for _, granted := range []string{"Granted", "VoteGranted"} {
		m.Write(t, lab.File, labtest.Edit(t, labtest.Read(t, lab.File),
			"Vote        struct{ Term int }", "Vote struct{ Term int; "+granted+" bool }",
			"env.Send(from, Vote{p.Term})\n\t\tp.wait(env)\n\t}", "env.Send(from, Vote{p.Term, true}); p.wait(env) } else { env.Send(from, Vote{p.Term, false}) }",
			"if p.role != candidate ||", "p.catchUp(env, m.Term); if !m."+granted+" || p.role != candidate ||",
			`env.Persist("ballot", b)`, `env.Persist("ballot", [2]int{b.Term, int(b.VotedFor)})`,
			"b.(ballot)", "ballot{b.([2]int)[0], sim.NodeID(b.([2]int)[1])}",
		))
		m.Shell(t, 0, "go test")
	}
}

func TestOtherDesigns(t *testing.T) {
	labtest.Copy(t, lab).AcceptsDesigns(t, func(text string) string { return text })
}

func TestPlausibleMistakes(t *testing.T) { labtest.Copy(t, lab).RejectsMistakes(t) }

func TestMutants(t *testing.T) { labtest.CheckMutants(t, lab) }

// The skeleton fails every seed, and the solution passes every command on the page.
func TestThePage(t *testing.T) {
	m := labtest.Copy(t, lab)
	require.Equal(t, 3, strings.Count(m.Scores(t, labtest.Handout(t, lab, lab.File), 0), "20 of 20 seeds failed"))
	m.FollowPage(t, labtest.Read(t, lab.File))
}
