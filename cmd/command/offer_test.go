package command

import (
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments"
	"lightcone/internal/testkit/long"
)

// offerOf returns the line that the error of a refused line offers, or nil.
func offerOf(t *testing.T, typed []string) []string {
	t.Helper()
	code, _, errs := lightcone(t, typed...)
	require.Equal(t, exitUsage, code, "%q", typed)
	if line := offeredLine.FindStringSubmatch(errs); line != nil {
		return shellWords(line[1])
	}
	return nil
}

// requireRuns runs a line for a few events, which is enough to show that it is not refused.
func requireRuns(t *testing.T, line []string) {
	t.Helper()
	inEmptyDir(t)
	code, _, errs := lightcone(t, append(slices.Clip(line), "--set", "limits.events=500")...)
	require.NotEqual(t, exitUsage, code, "%q: %s", line, errs)
}

func TestOfferComesFromTheError(t *testing.T) {
	long.Only(t, "runs each offer")
	inEmptyDir(t)
	const sites = "stress raft --sites east=2,west=2,north=1 --rtt "
	for typed, want := range map[string]string{
		"run raft --crash leader --goal rto<1ms":          "sweep raft --crash leader --goal rto<1ms",
		"run raft --goal survives=server":                 "stress raft --goal survives=server",
		"run raft --nodes 3,5":                            "sweep raft --nodes 3,5",
		sites + "10ms --crash est --goal survives=given":  sites + "10ms --crash east --goal survives=given",
		sites + "10 --leader esat":                        sites + "10ms --leader east",
		"stress raft --sites a=1,b=1,c=arbiter --rtt 2ms": "stress primary-backup --sites a=1,b=1,c=witness --rtt 2ms --set params.strict=true",
		"run raft --crash folower@1":                      "run raft --crash follower@1s",
		"run raft --crash 1@1+1":                          "run raft --crash 1@1s+1s",
		"run raft --duration 10 --latency 10 --loss 10":   "run raft --duration 10s --latency 10ms --loss 10%",
		"run raft --latency=5..10":                        "run raft --latency=5ms..10ms",
		"run raft --drift 50":                             "run raft --drift 50ppm",
		"run raft --crash 6 --nodez 7":                    "run raft --crash 6 --nodes 7",
		"run raft --network wna":                          "run raft --network wan",
		"run raft --rate 100":                             "run raft --rate 100/s",
		"run rfat --set params.reads=laese":               "run raft --set params.reads=lease",
		"run raft --set netwrok.loss=1%":                  "run raft --set network.loss=1%",
		"run patroni --set params.timeout=40":             "run patroni --set params.timeout=40s",
		"sweep raft --vary params.haertbeat=10ms,20":      "sweep raft --vary params.heartbeat=10ms,20ms",
		"run patroni --crash ectd --set params.tll=25":    "run patroni --crash etcd --set params.ttl=25",
		"hunt raft --budget 1":                            "hunt raft --budget 1s",
	} {
		offer := offerOf(t, strings.Fields(typed))
		require.Equal(t, want, strings.Join(offer, " "), typed)
		requireRuns(t, offer)
	}
}

func TestNoOfferChangesTheQuestion(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("mine.yaml", []byte("protocol: raft\nnodes: 3\nclients: 3\nduration: 1s\n"), 0o600))
	for _, typed := range []string{
		"stress raft --failures server=1h --goal availability>99.99%",
		"stress raft --duraton 1s --goal availability>99.99%",
		"stress mine.yaml --sites a=1,b=1,c=arbiter --rtt 2ms",
		"run raft --crash 7",
		"run raft --partition 1s..2s",
		"run raft --fast",
		"sweep raft --swarm --seeds 100",
		"run raft --set params.election-mix=200ms",
		"run raft --time 5s",
		"run raft --crash followers",
		"run raft --sites a=1,b=1,c=1 --rtt 2ms --crash d",
		"run raft --sites dc1=3 --crash dc2",
		"run raft --timeout 300ms",
		"run raft --set params.timeout=300ms",
		"run raft --seeds 2 --data-only",
		"run reliable-broadcast --crash sender",
	} {
		require.Nil(t, offerOf(t, strings.Fields(typed)), typed)
	}
}

// A slipOf is a valid command line with one mistake.
type slipOf struct {
	valid, typed []string
	word         int // the argument that differs
}

// validLines returns the manual's commands that need no file.
func validLines(t *testing.T) (lines [][]string) {
	pages, err := filepath.Glob("../../docs/*/*.md")
	require.NoError(t, err)
	command := regexp.MustCompile(`(?m)^ *lightcone ((?:run|sweep|stress|hunt|trace|compare) [^|#\n]*?)(?: +#.*)?$`)
	var all []string
	for _, page := range append(pages, "../../README.md") {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, match := range command.FindAllStringSubmatch(string(text), -1) {
			all = append(all, match[1])
		}
	}
	inEmptyDir(t)
	slices.Sort(all)
	for _, text := range slices.Compact(all) {
		if line := shellWords(text); !slices.Contains(line, ">") && isAccepted(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

func isAccepted(line []string) bool {
	c := &command{&cli.Env{Catalog: experiments.Catalog(), Name: "lightcone", Out: io.Discard, Err: io.Discard}}
	return c.refusal(line) == nil
}

var (
	numberWithUnit = regexp.MustCompile(`\d(ms|s|m|h|%|ppm)(?:$|[^a-z/])`)
	twoLetters     = regexp.MustCompile(`^[a-z][a-z]`)
)

// withoutUnits returns an argument without each of its units in turn.
func withoutUnits(arg string) (variants []string) {
	for _, match := range numberWithUnit.FindAllStringSubmatchIndex(arg, -1) {
		variants = append(variants, arg[:match[2]]+arg[match[3]:])
	}
	return variants
}

// withSwaps returns an argument with each pair of neighboring letters swapped in turn, up to a separator.
func withSwaps(arg, separator string) (variants []string) {
	head, _, _ := strings.Cut(arg, separator)
	for i := range head {
		if twoLetters.MatchString(head[i:]) && head[i] != head[i+1] {
			variants = append(variants, arg[:i]+arg[i+1:i+2]+arg[i:i+1]+arg[i+2:])
		}
	}
	return variants
}

// slipsOf returns the ways to get a valid line wrong, by their kind.
func slipsOf(valid []string) map[string][]slipOf {
	slips := map[string][]slipOf{}
	add := func(kind string, word int, variants []string) {
		for _, variant := range variants {
			typed := slices.Clone(valid)
			typed[word] = variant
			slips[kind] = append(slips[kind], slipOf{valid, typed, word})
		}
	}
	if slices.ContainsFunc(valid, func(arg string) bool { return slices.Contains([]string{"--vary", "--goal"}, arg) }) {
		add("command", 0, slices.DeleteFunc([]string{"run", "hunt"}, func(name string) bool { return name == valid[0] || valid[0] == "compare" }))
	}
	for i := 1; i < len(valid); i++ {
		flag := valid[i-1]
		switch {
		case strings.HasPrefix(valid[i], "--"):
			add("flag", i, withSwaps(valid[i], "="))
			continue
		case flag == "--set" || flag == "--vary":
			add("key", i, withSwaps(valid[i], "="))
		case flag == "--crash" || flag == "--partition" || flag == "--leader":
			add("target", i, withSwaps(valid[i], "@"))
		}
		if strings.HasPrefix(flag, "--") && flag != "--goal" { // the bound of a goal needs no unit
			add("unit", i, withoutUnits(valid[i]))
		}
	}
	return slips
}

func TestSlipsInTheManualsCommandsGetTheirCorrection(t *testing.T) {
	long.Only(t, "types 200 commands")
	byKind := map[string][]slipOf{}
	for _, valid := range validLines(t) {
		for kind, slips := range slipsOf(valid) {
			byKind[kind] = append(byKind[kind], slips...)
		}
	}
	// The manual has few lines for the first kinds, so the later ones make up for them.
	kinds := []string{"unit", "command", "target", "key", "flag"}
	left := 200
	for i, kind := range kinds {
		slips := byKind[kind]
		rand.New(rand.NewPCG(1, 2)).Shuffle(len(slips), func(i, j int) { slips[i], slips[j] = slips[j], slips[i] })
		share := left / (len(kinds) - i)
		tried := 0
		offered := 0
		for _, s := range slips {
			if tried == share || isAccepted(s.typed) { // such as --loss 1 for 1%
				continue
			}
			tried++
			offer := offerOf(t, s.typed)
			if offer == nil {
				t.Logf("no offer for %q", s.typed)
				continue
			}
			offered++
			requireCorrects(t, kind, s, offer)
		}
		t.Logf("%s: %d of %d slips get an offer", kind, offered, tried)
		assert.Greater(t, offered, tried*3/4, kind)
		left -= tried
	}
	require.Zero(t, left)
}

// requireCorrects checks an offer. The test of the manual runs the valid line, so only another one must be run here.
func requireCorrects(t *testing.T, kind string, s slipOf, offer []string) {
	t.Helper()
	if slices.Equal(offer, s.valid) {
		return
	}
	require.Contains(t, []string{"unit", "command"}, kind, "%q offers %q", s.typed, offer)
	restored := slices.Clone(offer)
	restored[s.word] = s.typed[s.word]
	require.Equal(t, s.typed, restored, "it offers %q", offer)
	if kind == "unit" {
		require.Contains(t, withoutUnits(offer[s.word]), s.typed[s.word], "it offers %q", offer)
	}
	requireRuns(t, offer)
}
