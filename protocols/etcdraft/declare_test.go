package etcdraft_test

import (
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/require"

	"lightcone/protocols/etcdraft"
)

func TestEtcdRaftParams(t *testing.T) {
	e := etcdraft.Protocol()
	p := e.Params().(*etcdraft.Params)
	require.NoError(t, yaml.Unmarshal([]byte("election-min: 300ms\nheartbeat: 100ms\ntick: 1ms\nreads: read-index\n"), p))
	require.Equal(t, 300*time.Millisecond, p.ElectionMin)
	in, err := e.Build(p, 3)
	require.NoError(t, err)
	require.Contains(t, in.Promises, "linearizable")

	_, err = e.Build(&etcdraft.Params{ElectionMin: 10 * time.Millisecond, Heartbeat: 20 * time.Millisecond, Tick: 30 * time.Millisecond,
		Window: -1, Reads: "guess", Bug: "gnats"}, 0)
	for _, want := range []string{"has 0 nodes", "Servers is 0", "Heartbeat is 20ms, want at least a Tick", "ElectionMin is 10ms", "Window is -1", `Reads is "guess"`, `Bug is "gnats"`} {
		require.ErrorContains(t, err, want)
	}
}
