package command

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
)

var (
	offeredLine     = regexp.MustCompile(`(?m)^try[^:]*: \S+ (.*)`)
	offeredOverride = regexp.MustCompile(`as in (--(?:set|vary) (?:'[^']*'|\S+))`)
	shellWord       = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)
)

// shellWords splits a command line as a shell does, if quotes enclose whole words.
func shellWords(line string) (words []string) {
	for _, word := range shellWord.FindAllString(line, -1) {
		if word[0] == '\'' || word[0] == '"' {
			word = word[1 : len(word)-1]
		}
		words = append(words, word)
	}
	return words
}

// offerFor returns the command that the error of a guess offers, or nil. An offered override replaces the last flag.
func offerFor(t *testing.T, guess string) []string {
	t.Helper()
	typed := strings.Fields(guess)
	brief := []string{"--duration", "2s"}
	code, _, errs := lightcone(t, slices.Concat(typed, brief)...)
	require.Equal(t, exitUsage, code, guess)
	if line := offeredLine.FindStringSubmatch(errs); line != nil {
		return shellWords(line[1])
	}
	if override := offeredOverride.FindStringSubmatch(errs); override != nil {
		return slices.Concat(typed[:len(typed)-2], shellWords(override[1]), brief)
	}
	return nil
}

func TestOfferedCommandsWork(t *testing.T) {
	long.Only(t, "runs dozens of commands")
	inEmptyDir(t)
	check := func(guess string, offer []string) {
		code, out, errs := lightcone(t, offer...)
		require.Equal(t, exitPass, code, "%s offers %q\n%s%s", guess, offer, out, errs)
	}
	for _, guess := range []string{
		"raft --servers 5",
		"simulate raft --servers 5",
		"run raft --election_timeout 300ms",
		"run raft --delay 20ms",
		"run raft --disk 5ms",
		"run raft --seeds 2",
		"run raft --vary nodes=3,5",
		"run quorum --r 1 --w 1",
		"sweep raft --clients 1,2",
		"sweep quorum --read 1,2",
		"compare raft quorum --seeds 2 --heartbeat 20ms",
		"run raft --set loss=5%",
		"run raft --set drift=-1%..1%",
		"run raft --set timeout=300ms",
		"run raft --set params.timeout=300ms",
		"run raft --set election-timeout=300ms",
		"run raft --set network.delay=5ms",
		"run raft --set network.gst=1s",
		"run raft --set clocks.sync=1s",
		"run raft --set faults=crash",
		"run raft --set clients.retry=3",
		"run raft --set availability=true",
		"run raft --set params.n=5",
		"run quorum --set R=1",
		"sweep raft --seeds 2 --vary loss=0,5%",
		"sweep raft --seeds 2 --vary servers=3,5",
		"sweep quorum --seeds 2 --vary w=1,2",
	} {
		if code, _, _ := lightcone(t, strings.Fields(guess+" --duration 2s")...); code == exitPass { // it has only one meaning
			continue
		}
		offer := offerFor(t, guess)
		require.NotNil(t, offer, guess)
		require.Equal(t, strings.Contains(guess, ","), slices.Contains(offer, "--vary"), "%s offers %q", guess, offer)
		check(guess, offer)
	}
	// These have no obvious meaning, or need more than another name.
	for _, guess := range []string{
		"run quorum --replicas 5",
		"run raft --skew -5ms..5ms",
		"run raft --timeout 500ms",
		"run raft --drop 5%",
		"run raft --time 5s",
		"run raft --length 5s",
		"run raft --rate 100",
		"run raft --warm-up 1",
		"run raft --jitter 5ms",
		"run raft --reads lease",
		"run raft --bandwidth 10",
		"run raft --gst 1s",
		"run raft --net lna",
		"run raft --set delta=10ms",
		"run raft --set jitter=1ms",
		"run quorum --set n=5",
	} {
		if offer := offerFor(t, guess); offer != nil {
			check(guess, offer)
		}
	}
}

func TestHuntHoldsAnElectionTimeout(t *testing.T) {
	inEmptyDir(t)
	out := passes(t, "hunt raft --runs 2 --duration 5s --set params.election-timeout=300ms")
	require.NotContains(t, out, "no run has")
}

func TestRefusedValueGetsAnOffer(t *testing.T) {
	require.Contains(t, offerFor(t, "run raft --loss 10"), "10%")
}
