package quorum_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/protocols/quorum"
	"lightcone/sim"
)

// listener is a client that only keeps the replies that it gets.
type listener struct{ replies []kv.Reply }

func (*listener) Init(*sim.Env)         {}
func (*listener) Timeout(*sim.Env, any) {}
func (l *listener) Receive(_ *sim.Env, _ sim.NodeID, m sim.Message) {
	l.replies = append(l.replies, m.(kv.Reply))
}

// cluster is a world of servers and one listener, which a test drives step by step. Messages take 1 ms.
type cluster struct {
	*sim.World
	t      *testing.T
	client sim.NodeID
}

// newCluster starts a cluster. The options may change its configuration.
func newCluster(t *testing.T, servers int, newServer func() sim.Process, properties []sim.Property, options ...func(*sim.Config)) cluster {
	cfg := sim.Config{
		Nodes:      servers + 1,
		Network:    sim.ConstantDelay(ms),
		Properties: properties,
		Until:      sim.Time(time.Minute),
		New: func(id sim.NodeID) sim.Process {
			if int(id) == servers {
				return &listener{}
			}
			return newServer()
		},
	}
	for _, change := range options {
		change(&cfg)
	}
	w, err := sim.New(cfg)
	require.NoError(t, err)
	require.NoError(t, w.RunUntil(sim.Time(ms)))
	return cluster{w, t, sim.NodeID(servers)}
}

func dynamoCluster(t *testing.T, c quorum.Config, options ...func(*sim.Config)) cluster {
	newServer, properties := dynamo(c)
	return newCluster(t, c.Servers, newServer, properties, options...)
}

func abdCluster(t *testing.T, c quorum.ABDConfig, options ...func(*sim.Config)) cluster {
	newServer, properties := abd(c)
	return newCluster(t, c.Servers, newServer, properties, options...)
}

func (c cluster) do(actions ...sim.Action) {
	c.t.Helper()
	for _, a := range actions {
		require.NoError(c.t, c.Act(a))
	}
}

func (c cluster) restart(id sim.NodeID) { c.do(sim.Crash{Node: id}, sim.Recover{Node: id}) }

// isolate cuts a server off from the other servers, until sim.Heal.
func (c cluster) isolate(id sim.NodeID) {
	cut := sim.Cut{Name: fmt.Sprint(id), From: []sim.NodeID{id}}
	for other := range c.client {
		if other != id {
			cut.To = append(cut.To, other)
		}
	}
	c.do(cut)
}

// wait lets time pass, and requires that no invariant is violated.
func (c cluster) wait(d time.Duration) {
	c.t.Helper()
	require.NoError(c.t, c.RunUntil(c.Now().Add(d)))
}

func (c cluster) send(server sim.NodeID, m kv.Request) {
	c.t.Helper()
	require.NoError(c.t, c.Inject(c.client, server, m))
}

// ask sends a request, and returns the reply as soon as it has arrived.
func (c cluster) ask(server sim.NodeID, m kv.Request) kv.Reply {
	c.t.Helper()
	l := c.View().Process(c.client).(*listener)
	before := len(l.replies)
	c.send(server, m)
	for waited := time.Duration(0); len(l.replies) == before; waited += 5 * ms {
		require.Less(c.t, waited, 2*time.Second, "no reply to %v", m)
		c.wait(5 * ms)
	}
	return l.replies[before]
}

func (c cluster) counts() quorum.Counts { return quorum.CountsOf(c.View()) }

// verdict ends the run, and returns the verdict of a property.
func (c cluster) verdict(name string) sim.Verdict {
	c.t.Helper()
	for _, p := range c.Run().Properties {
		if p.Name == name {
			return p.Verdict
		}
	}
	require.FailNow(c.t, "no such property", name)
	return sim.Pass
}

func del(id uint64, key string) kv.Request {
	return kv.Request{ID: id, Op: kv.Op{Kind: kv.Delete, Key: key}}
}

// three is a store on three servers with majority quorums.
var three = quorum.Config{Servers: 3, Quorums: quorum.Majority(3), Timeout: 100 * ms}

var allVersions = []quorum.Versions{quorum.Wall, quorum.Hybrid, quorum.Vector}
