package primarybackup

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
)

// driver gives a replica one input at a time.
type driver struct {
	*simtest.Recorder
	id     sim.NodeID
	client sim.NodeID
}

// drive starts a replica in the first view.
func drive(t *testing.T, c Config, id sim.NodeID) (*Replica, driver) {
	p := New(c, id).(*Replica)
	d := driver{Recorder: simtest.Record(t, p, id, c.Servers+1), id: id, client: sim.NodeID(c.Servers)}
	d.Init()
	return p, d
}

// finishWrites tells the replica that a handler's writes are durable, and returns the messages that it then sends.
func (d driver) finishWrites(did simtest.Effects) (next simtest.Effects) {
	for _, m := range sentTo[Message](did, d.id) {
		next.Sends = append(next.Sends, d.Receive(d.id, m).Sends...)
	}
	return next
}

// request gives a primary a put, whose disk write stays in flight.
func (d driver) request(value string) simtest.Effects {
	return d.Receive(d.client, kv.Request{Op: kv.Op{Kind: kv.Put, Key: "x", Value: value}})
}

// write gives a primary a put, lets its disk finish, and returns the messages of both steps.
func (d driver) write(value string) simtest.Effects {
	did := d.request(value)
	did.Sends = slices.Concat(did.Sends, d.finishWrites(did).Sends)
	return did
}

// sentTo returns the messages of type M that a handler sent to a node.
func sentTo[M any](did simtest.Effects, to sim.NodeID) (messages []M) {
	for _, s := range did.Sends {
		if m, ok := s.Message.(M); ok && s.To == to {
			messages = append(messages, m)
		}
	}
	return messages
}

// carrying returns an Append of a view with the entries from first to last of a log that view 1 created.
func carrying(v View, first, last uint64) Append {
	m := Append{View: v, Entries: slices.Repeat([]Entry{{View: 1}}, int(last+1-first))}
	if first > 1 {
		m.Prev = Position{1, first - 1}
	}
	return m
}

// The view service's reply is enough to tell any replica of a later view. No other view changes its role.
func TestReplicaAdoptsOnlyALaterViewFromAPong(t *testing.T) {
	c := Config{Servers: 4}
	later := View{Number: 2, Primary: 3}
	for _, id := range []sim.NodeID{1, 2} {
		p, d := drive(t, c, id)
		role := p.Role()
		d.Receive(0, Pong{View: c.firstView()})
		require.Equal(t, role, p.Role())
		for _, v := range []View{later, c.firstView()} {
			d.Receive(0, Pong{View: v})
			require.Equal(t, later, p.View())
			require.Equal(t, Backup, p.Role())
		}
	}
}

// withRecords is a replica that finds log records on its disk when it starts.
type withRecords struct {
	*Replica
	records []record
}

func (w withRecords) Init(env *sim.Env) {
	for i, r := range w.records {
		env.Persist(logKey(uint64(i+1)), r)
	}
	w.Replica.Init(env)
}

// A crash can leave records of an older log behind those of a newer one. A record belongs to the log only if it was
// written after an entry of the same view as the entry that now precedes it.
func TestRestoredLogEndsAtALeftoverRecord(t *testing.T) {
	for prev := Number(1); prev <= 3; prev++ {
		p := New(Config{Servers: 3}, 2).(*Replica)
		records := []record{{Entry{View: 2}, 0}, {Entry{View: 3}, prev}, {Entry{View: 3}, 3}}
		simtest.Record(t, withRecords{p, records}, 2, 3).Init()
		want := Position{2, 1}
		if prev == 2 {
			want = Position{3, 3}
		}
		require.Equal(t, want, p.log.end(), "the second record follows view %d", prev)
	}
}
