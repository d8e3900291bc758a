package etcdraft_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/etcdraft"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/trace"
)

// Read index messages hold no commands. They are printed with the read and the node that they belong to.
func TestReadsArePrinted(t *testing.T) {
	cfg := etcdraft.Config{Servers: 3, Reads: etcdraft.ReadIndex, FollowerReads: true}
	c := cluster(t, cfg, 3)
	c.New = func(id sim.NodeID) sim.Process {
		if id < 3 {
			return etcdraft.New(id, cfg)
		}
		return kv.NewClient(kv.ClientConfig{Servers: 3, Timeout: 200 * ms, Workload: kv.Plain{Keys: 3, Think: 40 * ms, Gets: 1}}) // contacts any server
	}
	c.Seed, c.Network, c.Until = 1, sim.ConstantDelay(ms), sim.Time(2*time.Second)
	rec := &trace.Recorder{Header: trace.Header{Title: "reads", Seed: c.Seed, Nodes: c.Nodes}}
	c.Observers = []sim.Observer{rec}
	w, err := sim.New(c)
	require.NoError(t, err)
	require.NoError(t, w.Run().Err)
	for _, format := range []string{"text", "html", "shiviz"} {
		var b bytes.Buffer
		require.NoError(t, trace.Write(&b, rec.Trace(), format, trace.Options{MaxEvents: 100_000}))
		require.False(t, strings.Contains(b.String(), "PANIC="), format)
		for _, says := range []string{"MsgReadIndex term 0, read 1 of n", ", read 2 of n", "MsgReadIndexResp term 1, index 1, read 1 of n"} {
			require.True(t, strings.Contains(b.String(), says), "%s: %s", format, says)
		}
	}
}

// An entry that is not a command is printed as bytes.
func TestEntriesArePrinted(t *testing.T) {
	for data, want := range map[string]string{"": "2/7 empty", "\x01": "2/7 01", "\x00\x00\x00\x00\x00\x00\x00\xff\x01x": "2/7 00000000000000ff0178"} {
		require.Equal(t, want, etcdraft.Entry{Term: 2, Index: 7, Data: []byte(data)}.String())
	}
}
