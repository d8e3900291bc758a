package command

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

var wordOrQuoted = regexp.MustCompile(`'[^']*'|\S+`)

func TestQuestionsWithGoalsGetTheirAnswers(t *testing.T) {
	long.Only(t, "each question is a sweep or a stress test")
	askQuestions(t, "goals")
}

func TestSentencesAreTrueOfTheirRuns(t *testing.T) {
	long.Only(t, "some questions are studies or stress tests")
	askQuestions(t, "sentences")
}

// askQuestions runs the commands in the file questions.txt of a folder. Words that begin with ! must not be in the answer.
func askQuestions(t *testing.T, folder string) {
	folder, err := filepath.Abs(filepath.Join("testdata", folder))
	require.NoError(t, err)
	text, err := os.ReadFile(filepath.Join(folder, "questions.txt"))
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		fields := strings.Split(strings.TrimSpace(line), " | ")
		if len(fields) < 4 {
			continue
		}
		var args []string
		for _, word := range wordOrQuoted.FindAllString(fields[3], -1) {
			if strings.HasSuffix(word, ".yaml") {
				word = filepath.Join(folder, word)
			}
			args = append(args, strings.Trim(word, "'"))
		}
		t.Run(fields[0], func(t *testing.T) {
			inEmptyDir(t)
			code, out, errs := lightcone(t, args...)
			answer := strings.Join(strings.Fields(out+" "+errs), " ")
			assert.Equal(t, fields[1], strconv.Itoa(code), answer)
			words, isForbidden := strings.CutPrefix(fields[2], "!")
			assert.Equal(t, !isForbidden, strings.Contains(answer, words), answer)
		})
	}
}

func TestDurationWithoutAUnitIsTheOnlyError(t *testing.T) {
	inEmptyDir(t)
	_, out := inOwnWords(t, "show raft --crash leader --duration 30")
	assert.Contains(t, out, "without a unit")
	assert.NotContains(t, out, "start time")
}

func TestComparedFileKeepsTheDurationOfItsGoal(t *testing.T) {
	long.Only(t, "compares with a slow system")
	inEmptyDir(t)
	const file = "{protocol: raft, nodes: 3, clients: 3, duration: 10s, faults: [{crash: leader, at: 4s}], goals: ['availability>99.5%', survives=server]}"
	require.NoError(t, os.WriteFile("mine.yaml", []byte(file), 0o644))
	assert.Equal(t, "missed", firstVerdict(t, []string{"compare", "mine.yaml", "patroni"}))
	_, out := inOwnWords(t, "compare mine.yaml raft")
	assert.Contains(t, out, "compare does not judge survives=server")
}

// firstVerdict returns the verdict on the first goal at the first point.
func firstVerdict(t *testing.T, args []string) string {
	a := askForGoal(t, args)
	var answer struct{ Findings []struct{ Judgment string } }
	require.NoError(t, json.Unmarshal(a.Goal.Points[0], &answer))
	return answer.Findings[0].Judgment
}

// The bounds are far from the figures of these setups, at the usual duration and at that of any neighbor.
func TestVerdictsIgnoreOrderAndNeighbors(t *testing.T) {
	long.Only(t, "each draw asks twice")
	for draw := range tier.Size(0, 3, 100) {
		t.Run(strconv.Itoa(draw), func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 2))
			first, second := []func(*rand.Rand) (a, b []string){withReorderedSites, withAnotherProtocol, withAnotherLevel}[draw%3](r)
			assert.Equal(t, firstVerdict(t, first), firstVerdict(t, second), "%q\n%q", first, second)
		})
	}
}

func TestOrderOfSitesChangesNoVerdict(t *testing.T) {
	long.Only(t, "each draw asks twice")
	for draw := range tier.Size(0, 2, 200) {
		t.Run(strconv.Itoa(draw), func(t *testing.T) {
			t.Parallel()
			first, second := withReorderedSites(rand.New(rand.NewPCG(uint64(draw+tier.Offset()), 4)))
			if firstVerdict(t, first) == firstVerdict(t, second) {
				return
			}
			// Another order is also another sample, and three seeds may miss a rare event. More seeds tell the two apart.
			more := []string{"--seeds", "100"}
			first, second = append(first, more...), append(second, more...)
			assert.Equal(t, firstVerdict(t, first), firstVerdict(t, second), "%q\n%q", first, second)
		})
	}
}

func withReorderedSites(r *rand.Rand) (first, second []string) {
	store := oneOf(r, "raft", "etcd", "primary-backup")
	sites := oneOf(r, []string{"a=1", "b=1", "c=1"}, []string{"a=2", "b=2", "c=1"}, []string{"a=2", "b=1"})
	if store == "primary-backup" {
		sites = []string{"a=1", oneOf(r, "b=1", "b=2"), "c=witness"}
	}
	rtt := oneOf(r, "2ms", "80ms")
	if len(sites) == 3 {
		rtt = oneOf(r, rtt, "a-b=2ms,default=80ms", "b-c=2ms,default=80ms")
	}
	goal := oneOf(r, "put<20ms", "put<20ms", "a.get<600ms", "survives=site", "survives=given", "survives=given", "rto<1m", "lost_writes<=0")
	rest := []string{"--rtt", rtt, "--clients", oneOf(r, "a", "a,b"), "--crash", oneOf(r, "a", "b"), "--goal", goal, "--seeds", "3"}
	if risky := map[string]string{"raft": "params.reads=local", "primary-backup": "params.replication=async"}[store]; risky != "" && r.IntN(2) == 0 {
		goal = oneOf(r, "stale_reads<=0", "stale_reads<0.5%", "rpo<2s", "survives=site-returns", "survives=server")
		rest = []string{"--rtt", rtt, "--clients", oneOf(r, "a", "b", "a,b"), "--set", risky, "--goal", goal, "--seeds", "3"}
	}
	first = slices.Concat([]string{"stress", store, "--sites", strings.Join(sites, ",")}, rest)
	turn := 1 + r.IntN(len(sites)-1)
	second = slices.Concat([]string{"stress", store, "--sites", strings.Join(slices.Concat(sites[turn:], sites[:turn]), ",")}, rest)
	return first, second
}

func withAnotherProtocol(r *rand.Rand) (first, second []string) {
	store := oneOf(r, "raft", "etcd", "cockroachdb", "chain-replication")
	goal := oneOf(r, "availability>99%", "availability>99.9%", "availability>50%", "error_rate<1%", "rto<20s", "rto<10ms",
		"latency_p50<50ms", "latency_p99<100ms", "latency_mean<8ms", "lost_writes<=0")
	rest := []string{"--crash", "leader", "--goal", goal, "--seeds", "5"}
	if r.IntN(3) == 0 {
		rest = append(rest, "--duration", "2m")
	}
	first = slices.Concat([]string{"compare", store, "etcdraft"}, rest)
	second = slices.Concat([]string{"compare", store, "etcdraft", oneOf(r, "patroni", "kafka")}, rest)
	return first, second
}

func withAnotherLevel(r *rand.Rand) (first, second []string) {
	goal := oneOf(r, "availability>95%", "availability>99%", "availability>50%", "rto<1m", "rto<5s", "latency_p50<50ms", "latency_p95<100ms")
	rest := []string{"sweep", oneOf(r, "patroni", "redis-sentinel"), "--crash", "leader", "--goal", goal, "--seeds", "5"}
	first = slices.Concat(rest, []string{"--set", "params.timeout=30s"})
	second = slices.Concat(rest, []string{"--vary", fmt.Sprint("params.timeout=30s,", oneOf(r, "1m", "2m"))})
	return first, second
}

func goalInput(t *testing.T, name string) string {
	path, err := filepath.Abs(filepath.Join("testdata", "goals", name))
	require.NoError(t, err)
	return path
}
