package command

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/cmd/internal/commands/scaffold/_newstore/store"
	"lightcone/experiments"
	"lightcone/internal/hunt/tolerance"
	"lightcone/internal/search/timeline/testdata/hermes"
	"lightcone/internal/testkit/long"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// withStores runs a command line with further protocols, and returns its output with each run of spaces as one.
func withStores(t *testing.T, line string, own ...declare.Protocol) string {
	t.Helper()
	catalog, err := experiments.With(own...)
	require.NoError(t, err)
	var out, errs bytes.Buffer
	Run(catalog, strings.Fields(line), &out, &errs)
	require.NotEmpty(t, out.String(), errs.String())
	return strings.Join(strings.Fields(out.String()), " ")
}

func storeWithHelper() declare.Protocol {
	return declare.Store[struct{}]{
		Name:    "hermes",
		New:     func(_ struct{}, id sim.NodeID) sim.Process { return hermes.New(hermes.Defaults())(id) },
		Helper:  "membership service",
		Assumes: declare.Benign().WithMaxDrift(1000),
	}.Protocol()
}

func TestStoreThatOpensNoSessionGetsAWarning(t *testing.T) {
	inEmptyDir(t)
	const line = "run store --duration 3s"
	require.NotContains(t, withStores(t, line, store.Store.Protocol()), "warning")

	claimsSessions := store.Store
	claimsSessions.Offers = []string{"tokens"}
	out := withStores(t, line, claimsSessions.Protocol())
	require.Contains(t, out, "warning: store opens no sessions")
	require.Contains(t, out, `Refuses: []string{"tokens"}`)
}

func TestHelperIsNoReplica(t *testing.T) {
	inEmptyDir(t)
	out := withStores(t, "run hermes --crash leader --duration 3s", storeWithHelper())
	require.Contains(t, out, "3 replicas")
	require.Contains(t, out, "elects no leader faults: crash of n1")
}

func TestToleratesUsesThreeReplicasAndTheHelper(t *testing.T) {
	catalog, err := experiments.With(storeWithHelper())
	require.NoError(t, err)
	subject, err := tolerance.Open(catalog, "hermes", nil)
	require.NoError(t, err)
	require.Equal(t, 4, subject.Config.Servers)
	require.Equal(t, []sim.NodeID{0}, subject.Limits.NeverCrash)
}

func TestStoreWithoutServesAtIsNotRankedByAvailability(t *testing.T) {
	long.Only(t, "draws a report")
	inEmptyDir(t)
	out := withStores(t, "compare hermes store raft --crash leader --duration 6s --seeds 5", storeWithHelper(), store.Store.Protocol())
	require.Contains(t, out, "Availability by time is not compared for hermes")
	require.Regexp(t, `outage averages [\d.]+ m?s with raft, and there is none with store, but`, strings.Join(strings.Fields(out), " "))
}

func TestOwnCommandPrintsNoResultsOfEarlierCode(t *testing.T) {
	long.Only(t, "draws two reports")
	inEmptyDir(t)
	sweep := func(p declare.Protocol) string {
		catalog, err := experiments.With(p)
		require.NoError(t, err)
		var out, errs bytes.Buffer
		c := &command{&cli.Env{Catalog: catalog, Name: "mine", Own: []declare.Protocol{p}, Out: &out, Err: &errs}}
		require.Equal(t, exitPass, c.execute(strings.Fields("sweep store --duration 3s --seeds 2 --vary network.loss=0,5%")), errs.String())
		return regexp.MustCompile(`digest \w+`).FindString(out.String())
	}
	edited := store.Store
	edited.New = func(p store.Params, _ sim.NodeID) sim.Process {
		p.Resend /= 2
		return &store.Replica{Params: p}
	}
	require.NotEqual(t, sweep(store.Store.Protocol()), sweep(edited.Protocol()))
}

func TestCommandMayHaveTheNameOfItsProtocol(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("store", make([]byte, 2<<20), 0o755))
	require.Contains(t, withStores(t, "run store --duration 2s", store.Store.Protocol()), "store seed 1 pass")
}

func TestNewStoreExcludesOtherTemplates(t *testing.T) {
	code, _, errs := lightcone(t, "new", "--store", "--from", "paxos", filepath.Join(t.TempDir(), "mine"))
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "use only one")
}

// The module of new --store does what its README says.
func TestNewStore(t *testing.T) {
	longer(t)
	dir := filepath.Join(t.TempDir(), "mine")
	code, _, errs := lightcone(t, "new", "--store", dir)
	require.Equal(t, exitPass, code, errs)
	require.NotRegexp(t, "gonum|lightcone/experiments", succeeds(t, dir, "go list -test -deps ./store"))

	readme, err := os.ReadFile(filepath.Join(dir, "README.md"))
	require.NoError(t, err)
	lines := regexp.MustCompile(`(?m)^go .*$`).FindAllString(string(readme), -1)
	require.Len(t, lines, 5)
	for _, line := range lines {
		require.NotContains(t, succeeds(t, dir, line), "warning")
	}

	edit(t, filepath.Join(dir, "store/store.go"), "env.Barrier()", "")
	require.Contains(t, fails(t, dir, "go test ./store"), "env.Barrier")
}
