package live

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
)

// The directory is that of a Raft cluster of one server, which has put a=1, b=2 and so on, with a snapshot after the first keys.
func TestReleasedDirectoryOpens(t *testing.T) {
	cfg, _ := onLoopback(t, 2)
	cfg.Servers = 1
	cfg.FirstStart = false
	require.NoError(t, os.CopyFS(cfg.Dir, os.DirFS("../../cmd/command/testdata/released/live-1")))
	client := dialed(t, cfg, 1)
	leads := runRaft(t, cfg)
	<-leads
	for key, want := range map[string]string{"a": "1", "g": "7"} {
		reply, err := client.Call(t.Context(), 0, kv.Request{ID: 100, Op: kv.Op{Kind: kv.Get, Key: key}}, anyResponse)
		require.NoError(t, err)
		require.Equal(t, want, reply.(kv.Reply).Result.Value)
	}
}

// runRaft runs the only server of a cluster until the test ends. The channel gets a value once the server leads.
func runRaft(t *testing.T, cfg Config) chan struct{} {
	server, err := raft.New(raft.Config{Servers: 1, SnapshotEvery: 5, ElectionMin: time.Millisecond})
	require.NoError(t, err)
	leads := make(chan struct{}, 1)
	p := watched{server, func() {
		if role, _ := server.Badge(); role == "leader" {
			signal(leads)
		}
	}}
	ended := make(chan error, 1)
	go func() {
		ended <- Run(t.Context(), cfg, p)
		signal(leads)
	}()
	t.Cleanup(func() { require.NoError(t, <-ended) })
	return leads
}

// watched calls a function after each timeout.
type watched struct {
	sim.Process
	after func()
}

func (w watched) Timeout(env *sim.Env, tag any) {
	w.Process.Timeout(env, tag)
	w.after()
}
