package quorum_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// noOperations is the workload of a client that only follows its script.
type noOperations struct{}

func (noOperations) Next(uint64, *sim.Rand) (kv.Ask, bool) { return kv.Ask{}, false }

// After a has been written, a client reads the key at 100 ms and then writes b. Its get takes 4 ms.
func TestPutReplacesOnlyWhatItsClientHasReceived(t *testing.T) {
	const reader = 3
	firstResponse := []sim.MessageName{{From: 0, To: reader, K: 1}}
	restart := sim.Schedule{{Time: sim.Time(102 * ms), Action: sim.Crash{Node: reader}}, {Time: sim.Time(150 * ms), Action: sim.Recover{Node: reader}}}
	for name, test := range map[string]struct {
		drop   []sim.MessageName
		retry  kv.Retrier
		faults sim.Schedule
		putAt  time.Duration
		want   string
	}{
		"received":          {putAt: 200 * ms, want: "b"},
		"lost":              {drop: firstResponse, putAt: 200 * ms, want: "b | a"},
		"lost, and retried": {drop: firstResponse, retry: retryAtOnce{}, putAt: 200 * ms, want: "b"},
		"restarted":         {faults: restart, putAt: 200 * ms, want: "b | a"},
		"still in flight":   {putAt: 103 * ms, want: "b | a"},
	} {
		t.Run(name, func(t *testing.T) {
			script := []kv.Scripted{
				{At: 100 * ms, Op: kv.Op{Kind: kv.Get, Key: "x"}},
				{At: test.putAt, Op: kv.Op{Kind: kv.Put, Key: "x", Value: "b"}},
			}
			client := kv.ClientConfig{Servers: 1, Workload: noOperations{}, Timeout: 20 * ms, Retry: test.retry, Script: script}
			c := dynamoCluster(t, vectorStore, func(cfg *sim.Config) {
				cfg.Drop = test.drop
				cfg.Faults = []sim.Fault{test.faults}
				cfg.Nodes++ // for the writer of a
				cfg.New = func(id sim.NodeID) sim.Process {
					switch {
					case id < reader:
						return quorum.NewDynamo(vectorStore)
					case id == reader:
						return kv.NewClient(client)
					}
					return &asker{[]ask{{10 * ms, 1, put(1, "x", "a").Op}}}
				}
			})
			c.wait(300 * ms)
			require.Equal(t, []string{test.want, test.want, test.want}, c.states(vectorStore))
		})
	}
}

// retryAtOnce retries without a backoff.
type retryAtOnce struct{}

func (retryAtOnce) Next(int, time.Duration, *sim.Rand) (time.Duration, bool) { return 0, true }

// The two responses to a repeated get may differ, and the server cannot tell which one the client has taken.
func TestRepeatedGetCountsOnlyWhatBothResponsesHave(t *testing.T) {
	const reader = 3
	c := dynamoCluster(t, vectorStore, func(cfg *sim.Config) {
		cfg.Nodes++
		cfg.New = func(id sim.NodeID) sim.Process {
			switch {
			case id < reader:
				return quorum.NewDynamo(vectorStore)
			case id == reader:
				return &asker{}
			}
			return &asker{[]ask{{10 * ms, 1, put(1, "x", "a").Op}, {150 * ms, 2, put(2, "x", "c").Op}}}
		}
	})
	read := kv.Request{ID: 1, Op: kv.Op{Kind: kv.Get, Key: "x"}}
	for _, request := range []kv.Request{read, read, put(2, "x", "b")} {
		c.wait(100 * ms)
		require.NoError(t, c.Inject(reader, 0, request))
	}
	c.wait(100 * ms)
	require.Equal(t, []string{"b | c", "b | c", "b | c"}, c.states(vectorStore))
}
