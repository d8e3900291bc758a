package command

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/testkit/long"
)

func TestStarterHuntHasTheDeclaredFaults(t *testing.T) {
	inEmptyDir(t)
	for args, want := range map[string]struct{ has, lacks string }{
		"raft":                                 {`(?s)loss.*partition.*crash.*reboot.*pause.*clock-step.*\[clients\]`, `kind: lie|disk-lost|kind: rot|torn`},
		"raft --also lies,lost-disks":          {`(?s)disk-lost.*kind: lie`, `kind: rot|torn`},
		"raft --network wan --loss 1%":         {`(?s)100ms.*loss: (1%|0.01)`, `loss: 0.04`},
		"raft --network sync(delta=10ms)":      {`crash`, `loss|partition`},
		"raft --set clients.workload.rate=5/s": {`loop: open`, `think`},
		"lamport-mutex":                        {`fifo: true`, `loss|duplicate|partition|crash|stop`},
		"lamport":                              {`duration: 1.981s`, `fifo: true`}, // 100 times the 99th percentile of 1ms..20ms
		"lamport --duration 80ms":              {`duration: 80ms`, `fifo: true`},
		"generals":                             {`(?s)crash.*nodes: \[0\].*kind: lie`, `pause|loss`},
		"total-order-broadcast":                {`kind: stop.*nodes: \[1, 2\]`, `crash|loss`},
	} {
		text := passes(t, "show --hunt "+args)
		require.Regexp(t, want.has, text, args)
		require.NotRegexp(t, want.lacks, text, args)
	}
	for _, args := range []string{"hunt raft --also lie", "hunt raft-hunt --also lies", "show raft --crash 0 --hunt"} {
		code, _, _ := lightcone(t, strings.Fields(args)...)
		require.Equal(t, exitUsage, code, args)
	}
}

func TestStarterHuntIsTheSameInAFile(t *testing.T) {
	long.Only(t, "repeats a hunt")
	inEmptyDir(t)
	events := func(args string) string {
		return regexp.MustCompile(`events \d+ .*`).FindString(passes(t, "hunt --runs 6 "+args))
	}
	_, _, errs := lightcone(t, "hunt", "pingpong", "--runs", "1")
	require.Contains(t, errs, "show pingpong --hunt > hunt.yaml")
	require.NoError(t, os.WriteFile("hunt.yaml", []byte(passes(t, "show pingpong --hunt")), 0o644))
	require.Equal(t, events("pingpong"), events("hunt.yaml --swarm"))

	require.NoError(t, os.WriteFile("pingpong.yaml", []byte(passes(t, "show pingpong")), 0o644))
	require.Equal(t, events("pingpong --swarm=false"), events("pingpong.yaml"), "a file gets no faults")
	require.NotEqual(t, events("pingpong"), events("pingpong.yaml"))
}

func TestStarterHuntsStayWithinTheAssumptions(t *testing.T) {
	long.Only(t, "hunts every protocol")
	inEmptyDir(t)
	for _, p := range experiments.Catalog().Protocols() {
		if p.Starter.Needs != "" || p.Name == "services" {
			continue
		}
		want := exitPass
		if p.Name == "idle" { // it has no handler to test
			want = exitUndecided
		}
		code, out, errs := lightcone(t, "hunt", "--protocol", p.Name, "--runs", "40")
		require.Equal(t, want, code, out+errs)
		require.NotContains(t, out, "outside the assumptions")
	}
}

func TestStarterHuntFindsAPlantedBug(t *testing.T) {
	long.Only(t, "hunts two stores")
	inEmptyDir(t)
	for protocol, bug := range map[string]string{"raft": "vote-without-log-check", "abd": "no-write-back"} {
		code, out, errs := lightcone(t, "hunt", protocol, "--set", "params.bug="+bug, "--shrink", "20", "--reruns", "0", "--why=false", "-o", protocol)
		require.Equal(t, exitFailed, code, out+errs)
		code, out, errs = lightcone(t, "replay", protocol+"/repro.json")
		require.Equal(t, exitFailed, code, out+errs)
	}
}
