package hunt

// This file tests the generated files. It is not a part of the adapter.

import (
	"net/netip"
	"reflect"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"lightcone/sim"
)

func TestGeneratedMessageText(t *testing.T) {
	sized := &pb.Message{Term: new(uint64(42)), Index: new(uint64(0))}
	proto.Size(sized)
	for want, m := range map[string]any{
		"{Term:42}":                      sized,
		"{Peer:127.0.0.1:80}":            struct{ Peer netip.AddrPort }{netip.MustParseAddrPort("127.0.0.1:80")},
		"{expires:2000-01-02T00:00:00Z}": struct{ expires time.Time }{time.Date(2000, 1, 2, 0, 0, 0, 0, time.UTC)},
	} {
		if got := describe(reflect.ValueOf(m), 0); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestGeneratedCloneSharesNothing(t *testing.T) {
	type tree struct {
		Number   *int64
		Children []tree
		Names    map[string][]byte
		Any      any
		Pair     [2]*string
	}
	build := func() *tree {
		child := tree{Number: new(int64(1)), Names: map[string][]byte{"a": {1}}}
		return &tree{Children: []tree{child}, Any: []int{1}, Pair: [2]*string{1: new("a")}}
	}
	original := build()
	copied := clone(original)
	*original.Children[0].Number = 2
	original.Children[0].Names["a"][0] = 2
	original.Any.([]int)[0] = 2
	*original.Pair[1] = "b"
	if !reflect.DeepEqual(copied, build()) {
		t.Errorf("the copy has changed: %+v", copied)
	}
}

// loader loads a log whose frames are given.
type loader struct {
	sim.Process
	frames []any
	disk
}

func (l *loader) Init(env *sim.Env) {
	for i, f := range l.frames {
		env.Persist(recordKey(i), f)
	}
	l.load(env)
}

func TestGeneratedLogEndsAtATornRecord(t *testing.T) {
	for name, c := range map[string]struct {
		frames  []any
		records int
		verdict sim.Verdict
	}{
		"torn":      {[]any{frame{}, sim.Torn{}, frame{flushed: 1}}, 1, sim.Pass},
		"left over": {[]any{frame{}, frame{incarnation: 1, flushed: 1}, frame{flushed: 1}}, 2, sim.Pass},
		"corrupted": {[]any{frame{}, sim.Torn{}, frame{flushed: 2}}, 0, sim.Panicked},
	} {
		l := &loader{frames: c.frames}
		w, err := sim.New(sim.Config{Nodes: 1, New: func(sim.NodeID) sim.Process { return l }})
		must(err)
		if r := w.Run(); r.Verdict != c.verdict || l.records != c.records {
			t.Errorf("%s: got %v with %d records, want %v with %d", name, r.Verdict, l.records, c.verdict, c.records)
		}
	}
}
