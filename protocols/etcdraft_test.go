package protocols_test

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/etcdraft"
	"lightcone/protocols/raft"
)

// Parameters that both Raft implementations support have the same name, so one scenario works for both.
func TestEtcdRaftIsToldAsRaftIs(t *testing.T) {
	ours := map[string]reflect.Type{}
	raft := reflect.TypeFor[raft.Params]()
	for i := range raft.NumField() {
		ours[raft.Field(i).Tag.Get("yaml")] = raft.Field(i).Type
	}
	same := 0
	etcd := reflect.TypeOf(etcdraft.Params{})
	for i := range etcd.NumField() {
		if f := etcd.Field(i); ours[f.Tag.Get("yaml")] == f.Type {
			same++
		}
	}
	require.Equal(t, etcd.NumField()-4, same, "all but tick, blocking-sync, max-message and durable-votes")
}
