package simtest

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

// talker logs, and panics on n1 after two seconds.
type talker struct{}

func (talker) Init(env *sim.Env)                         { env.After(time.Duration(env.ID()+1)*time.Second, "talk") }
func (talker) Receive(*sim.Env, sim.NodeID, sim.Message) {}

func (talker) Timeout(env *sim.Env, _ any) {
	fmt.Fprint(Log, "one\ntw")
	done := make(chan bool)
	go func() {
		fmt.Fprintln(Log, "a parallel test")
		close(done)
	}()
	<-done
	fmt.Fprint(Log, "o")
	if env.ID() == 1 {
		panic("bug")
	}
}

func TestLogKeepsOnlyTheReportedRun(t *testing.T) {
	cfg := sim.Config{Nodes: 2, New: func(sim.NodeID) sim.Process {
		fmt.Fprintln(Log, "new")
		return talker{}
	}}
	for name, test := range map[string]func(testing.TB){
		"TestLogOfRun":  func(t testing.TB) { Run(t, cfg, Options{Parallel: true}) },
		"TestLogOfHunt": func(t testing.TB) { Hunt(t, cfg, HuntOptions{Events: 2000, NoCrashes: true, BoundedClocks: true}) },
	} {
		summary := failures(name, test)
		file := regexp.MustCompile(`log: (.*)`).FindStringSubmatch(summary)
		require.NotNil(t, file, summary)
		got, err := os.ReadFile(file[1])
		require.NoError(t, err)
		const want = "0s n0 new\n0s n1 new\n1s n0 one\n1s n0 two\n2s n1 one\n2s n1 two"
		require.Equal(t, strings.Fields(want), strings.Fields(string(got)))
	}
}

func TestSilentRunHasNoLog(t *testing.T) {
	fmt.Fprintln(Log, "outside any run")
	cfg := sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { panic("bug") }}
	summary := failures("TestSilent", func(t testing.TB) { Run(t, cfg, Options{}) })
	require.Contains(t, summary, "diagram: ")
	require.NotContains(t, summary, "log: ")
}
