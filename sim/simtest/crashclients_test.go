package simtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

type probeNumber struct{ Sequence, Incarnation int }

// probeEcho has one server and one client. The client has a bug: it reuses its sequence numbers after a restart.
func probeEcho() sim.Config {
	request := func(p *probeNode, env *sim.Env) {
		if env.ID() == 1 {
			p.count++
			env.Send(0, probeNumber{p.count, env.Incarnation()})
			env.After(50*time.Millisecond, nil)
		}
	}
	cfg := probeConfig(2, probeNode{
		init:    request,
		timeout: func(p *probeNode, env *sim.Env, _ any) { request(p, env) },
		receive: func(p *probeNode, env *sim.Env, from sim.NodeID, m sim.Message) {
			if env.ID() == 0 {
				env.Send(from, m)
				return
			}
			response := m.(probeNumber)
			p.bad = response.Sequence == p.count && response.Incarnation != env.Incarnation()
		},
	}, probeSound())
	cfg.Servers = 1
	cfg.Until = sim.Time(time.Second)
	return cfg
}

func TestHuntFindsTheBugOfAClient(t *testing.T) {
	report := probeFinds(t, probeEcho(), HuntOptions{}, 100)
	require.Contains(t, report, "n1 crashes")
	require.Contains(t, report, "NoClientCrashes")
	require.True(t, someSeedFails(t, 50, probeEcho(), HuntOptions{CrashClients: true}))
}

func TestPassNamesTheNodesThatNeverCrashed(t *testing.T) {
	for _, c := range []struct {
		options HuntOptions
		want    string
	}{
		{HuntOptions{NoClientCrashes: true}, "n1 never crashed"},
		{HuntOptions{NoRestarts: true}, "n1 never crashed"},
		{HuntOptions{NeverCrash: []sim.NodeID{1}, CrashClients: true}, "n1 never crashed"},
		{HuntOptions{NoCrashes: true}, "no node crashed"},
	} {
		report, log := probeRuns(probeEcho(), c.options, 30)
		require.Empty(t, report)
		require.Regexp(t, "(?m)^not tested: "+c.want+"$", log)
	}

	cfg := probeEcho()
	cfg.Properties = nil
	_, log := probeRuns(cfg, HuntOptions{CrashClients: true}, 30)
	require.NotContains(t, log, "crashed")
}

func TestClientsCrashInTheirFirstInitBeyondMaxDown(t *testing.T) {
	cfg := probeConfig(3, probeNode{init: func(_ *probeNode, env *sim.Env) { env.Broadcast(probePing{}) }})
	cfg.Servers = 2
	withServer := false
	cfg.Properties = []sim.Property{{Name: "at most one server is down", Check: func(v sim.View) error {
		if v.Now() == 0 && v.Touched() == 2 && !v.Up(2) {
			withServer = withServer || !v.Up(0) || !v.Up(1)
		}
		require.True(t, v.Now() == 0 || v.Up(0) || v.Up(1))
		return nil
	}}}
	probeSeeds(t, cfg, HuntOptions{CrashClients: true, MaxDown: 1}, 200)
	require.True(t, withServer)
}

func TestCrashClientsChangesNoRunWhereItCannotAct(t *testing.T) {
	withoutClients := probeEcho()
	withoutClients.Servers = 0
	digests := func(cfg sim.Config, o HuntOptions) (all []uint64) {
		for _, a := range probeSeeds(t, cfg, o, 20) {
			all = append(all, a.res.Digest)
		}
		return all
	}
	require.Equal(t, digests(withoutClients, HuntOptions{}), digests(withoutClients, HuntOptions{CrashClients: true}))
	require.Equal(t, digests(probeEcho(), HuntOptions{NoCrashes: true}), digests(probeEcho(), HuntOptions{NoCrashes: true, CrashClients: true}))
}

func TestToleratesCrashesClients(t *testing.T) {
	long.Only(t, "makes a hunt for each kind of fault")
	o := HuntOptions{CrashClients: true, NeverCrash: []sim.NodeID{0}, MaxDelay: 20 * time.Millisecond, Events: 20_000}
	table, err := Tolerates(probeEcho(), o, nil)
	require.NoError(t, err)
	require.Contains(t, table.Bounds, "clients may crash too")
	require.Equal(t, cellOK, probeRow(t, table, "crash-stop").Safety.Verdict)
	require.Equal(t, cellFails, probeRow(t, table, "crash-recovery").Safety.Verdict)
	require.Equal(t, cellNotApplicable, probeRow(t, table, "omissions").Safety.Verdict)
	require.True(t, table.Options.CrashClients)
	require.Contains(t, table.Source, "CrashClients: true")
}
