package live

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

type (
	hidden   struct{ Shown, secret int }
	optional struct{ Count *int }
	unknown  struct{}
	wrapper  struct{ Inner any }
	cached   struct {
		N    int
		hash int `live:"-"`
	}
	box[T any] struct{ Content T }
	lease      struct {
		time.Time
		Owner int
	}
)

func TestEncodableNamesWhatWouldBeLost(t *testing.T) {
	Register(optional{}, wrapper{}, cached{}, box[Put]{}, lease{})
	problem := func(value any, persists bool) string {
		w, err := sim.New(sim.Config{Nodes: 2, Observers: []sim.Observer{Encodable{}}, New: func(sim.NodeID) sim.Process {
			return handlers{receive: func(*sim.Env, sim.NodeID, sim.Message) {}, init: func(env *sim.Env) {
				if persists {
					env.Persist("k", value)
				} else {
					env.Broadcast(value)
				}
			}}
		}})
		require.NoError(t, err)
		return fmt.Sprint(w.RunUntil(1))
	}
	for _, persists := range []bool{false, true} {
		require.Contains(t, problem(hidden{1, 2}, persists), "hidden.secret is unexported")
		require.Contains(t, problem(wrapper{unknown{}}, persists), "wrapper.Inner: the type live.unknown is not registered")
		require.Contains(t, problem(&Put{}, persists), "*live.Put is not registered")
		for _, fine := range []any{cached{1, 2}, optional{new(0)}, lease{time.Now(), 1}, box[Put]{}, wrapper{Get{}}, "text", sim.Words{}} {
			require.Equal(t, "<nil>", problem(fine, persists))
		}
	}
	require.PanicsWithValue(t, "live: Register: live.hidden.secret is unexported and would be lost; export it, or tag it `live:\"-\"`",
		func() { Register(hidden{}) })
	frame, err := newEncoder(maxMessage).append(nil, letter{box[Put]{}})
	require.NoError(t, err)
	require.Contains(t, string(frame), "box[Put]")
}

func TestTwoTypesCannotShareAName(t *testing.T) {
	type Put struct{ Other int }
	require.Panics(t, func() { Register(Put{}) })
	Register(map[string]any{"OtherPut": Put{}}, 1, []string{})
}

func TestRaftIsEncodable(t *testing.T) {
	servers, err := raft.Factory(raft.Config{Servers: 3, PreVote: true, SnapshotEvery: 5, Reads: raft.ReadIndex, FollowerReads: true})
	require.NoError(t, err)
	cfg := kv.WithClients(sim.Config{Nodes: 3, New: servers}, kv.Clients{Config: kv.ClientConfig{Tokens: true}})
	cfg.Observers = append(cfg.Observers, Encodable{})
	simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 50_000})
}

// counter is a state machine whose servers keep proposing.
type counter struct{ *raft.Server }

func (c *counter) Init(env *sim.Env) {
	c.Server, _ = raft.NewServer(raft.Config{Voters: []sim.NodeID{0, 1, 2}, SnapshotEvery: 5}, c)
	c.Server.Init(env)
}

func (c *counter) Timeout(env *sim.Env, tag any) {
	c.Server.Timeout(env, tag)
	c.Propose(env, Put{Number: 1})
}

func (*counter) Apply(*sim.Env, any) {}
func (*counter) Snapshot() []byte    { return []byte{0xff} }
func (*counter) Restore([]byte)      {}

func TestRaftIsEncodableWithAStateMachine(t *testing.T) {
	cfg := sim.Config{Nodes: 3, New: func(sim.NodeID) sim.Process { return &counter{} }, Observers: []sim.Observer{Encodable{}}}
	simtest.Hunt(t, cfg, simtest.HuntOptions{Events: 50_000})
}
